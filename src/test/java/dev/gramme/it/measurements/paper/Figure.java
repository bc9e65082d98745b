package dev.gramme.it.measurements.paper;

import java.util.Map;

/**
 * A part of the page.
 *
 * @param text Markdown, without the heading
 * @param plots SVG by the name of its file
 */
public record Figure(String heading, String text, Map<String, String> plots) {}
