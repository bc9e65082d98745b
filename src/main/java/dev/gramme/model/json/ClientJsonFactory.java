package dev.gramme.model.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import com.fasterxml.jackson.core.sym.CharsToNameCanonicalizer;
import java.io.IOException;

/**
 * Creates parsers for bytes whose field names a client chooses. An ordinary factory caches 6,000 names of any length
 * across its parsers, so a series of small requests with long names would fill the heap. Here each parser has its own
 * cache. Turning the cache off instead would select a slower parser that reports no byte offsets.
 */
public final class ClientJsonFactory extends JsonFactory {
    public ClientJsonFactory(JsonFactoryBuilder settings) {
        super(settings.disable(Feature.INTERN_FIELD_NAMES));
    }

    @Override
    protected JsonParser _createParser(byte[] json, int from, int length, IOContext context) throws IOException {
        return new ByteSourceJsonBootstrapper(context, json, from, length)
                .constructParser(
                        _parserFeatures,
                        _objectCodec,
                        ByteQuadsCanonicalizer.createRoot(),
                        CharsToNameCanonicalizer.createRoot(this),
                        _factoryFeatures);
    }
}
