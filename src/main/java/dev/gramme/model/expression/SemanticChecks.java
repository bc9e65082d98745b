package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The semantic checks that the parsers of DynamoDB expressions ({@link Parser}) and of PartiQL share, such as the
 * number and types of a function's operands. Each method checks its operands and builds a node of the syntax tree.
 *
 * <p>A failed check does not throw, because DynamoDB reports a later syntax error first. It is recorded, and the parser
 * asks for {@link #firstBroken} at the end.
 */
public final class SemanticChecks {
    private static final int MAX_ALTERNATIVES = 100;
    private static final List<String> OF_UPDATES = List.of("if_not_exists", "list_append");
    private static final String SIZE = "size";
    private static final Set<Value.Type> ORDERED = EnumSet.of(Value.Type.S, Value.Type.N, Value.Type.B);
    private static final Set<Value.Type> SETS = EnumSet.of(Value.Type.SS, Value.Type.NS, Value.Type.BS);

    private @Nullable String firstBroken;

    public @Nullable String firstBroken() {
        return firstBroken;
    }

    /** @param why the message of a failed check, which is recorded if it is the first; null if the check has passed */
    public void broken(@Nullable String why) {
        firstBroken = firstBroken == null ? why : firstBroken;
    }

    /** A function that stands for a whole condition. */
    public Condition conditionCall(String function, List<Operand> operands) {
        Condition.Operator operator = Condition.Operator.written(function);
        if (operator == null || !operator.isFunction()) {
            misplaced(function, false);
            return new Condition.All(List.of());
        }
        boolean isUnary = operator == Condition.Operator.EXISTS || operator == Condition.Operator.NOT_EXISTS;
        return hasOperands(function, operands, isUnary ? 1 : 2)
                ? test(operator, operands)
                : new Condition.All(List.of());
    }

    /** A function that stands for a value. */
    public Operand operandCall(String function, List<Operand> operands, boolean isUpdate) {
        Operand first = operands.getFirst();
        if (!(isUpdate ? OF_UPDATES.contains(function) : function.equals(SIZE))) {
            misplaced(function, isUpdate);
            return first;
        }
        if (!hasOperands(function, operands, isUpdate ? 2 : 1)) {
            return first;
        }
        if (!isUpdate) {
            requireTypes(
                    function,
                    operands,
                    EnumSet.complementOf(EnumSet.of(Value.Type.N, Value.Type.BOOL, Value.Type.NULL)));
            return new Operand.Size(first);
        }
        if (function.equals("list_append")) {
            requireTypes(function, operands, Set.of(Value.Type.L));
            if (operands.stream().anyMatch(Operand.ListAppend.class::isInstance)) {
                broken("The function is not allowed to be used this way in an expression; function: " + function);
            }
            return new Operand.ListAppend(first, operands.getLast());
        }
        requirePath(function, first);
        return new Operand.IfNotExists(first, operands.getLast());
    }

    private void misplaced(String function, boolean isUpdate) {
        String why;
        if (Condition.Operator.written(function) != null || function.equals(SIZE)) {
            why = "The function is not allowed "
                    + (isUpdate ? "in an update expression" : "to be used this way in an expression");
        } else {
            why = OF_UPDATES.contains(function)
                    ? "The function is not allowed in a condition expression"
                    : "Invalid function name";
        }
        broken(why + "; function: " + function);
    }

    private boolean hasOperands(String function, List<Operand> operands, int wanted) {
        if (operands.size() != wanted) {
            broken("Incorrect number of operands for operator or function; operator or function: " + function
                    + ", number of operands: " + operands.size());
        }
        return operands.size() == wanted;
    }

    public Condition test(Condition.Operator operator, List<Operand> operands) {
        Operand first = operands.getFirst();
        switch (operator) {
            case LESS, AT_MOST, GREATER, AT_LEAST -> requireTypes(operator.text, operands, ORDERED);
            case BETWEEN -> {
                requireTypes(operator.text, operands, ORDERED);
                checkBounds(operands.get(1), operands.get(2));
            }
            case IN ->
                broken(
                        operands.size() - 1 > MAX_ALTERNATIVES
                                ? "The IN operator is provided with too many operands; number of operands: "
                                        + (operands.size() - 1)
                                : null);
            case EXISTS, NOT_EXISTS -> requirePath(operator.text, first);
            case HAS_TYPE -> checkTypeName(operands.getLast());
            case BEGINS_WITH -> requireTypes(operator.text, operands, EnumSet.of(Value.Type.S, Value.Type.B));
            case EQUAL, NOT_EQUAL, CONTAINS -> {}
        }
        if (first instanceof Path && operands.lastIndexOf(first) > 0) {
            broken(
                    "The first operand must be distinct from the remaining operands for this operator or function; operator: "
                            + operator.text + ", first operand: " + first);
        }
        return new Condition.Test(operator, operands);
    }

    private void checkBounds(Operand lower, Operand upper) {
        if (lower instanceof Operand.Literal(Value.Scalar low)
                && upper instanceof Operand.Literal(Value.Scalar high)
                && (low.type() != high.type() || low.compareWith(high) > 0)) {
            String needed = low.type() == high.type()
                    ? "upper bound to be greater than or equal to lower bound"
                    : "same data type for lower and upper bounds";
            broken("The BETWEEN operator requires " + needed + "; lower bound operand: " + shown(low)
                    + ", upper bound operand: " + shown(high));
        }
    }

    private static String shown(Value.Scalar value) {
        return "AttributeValue: {" + value.type() + ':' + value.text() + '}';
    }

    private void checkTypeName(Operand name) {
        requireTypes(Condition.Operator.HAS_TYPE.text, List.of(name), Set.of(Value.Type.S));
        if (name instanceof Path) {
            broken(
                    "Incorrect operand type for operator or function; operator or function: attribute_type, operand type: {NS,SS,L,BS,N,M,B,BOOL,NULL,S}");
        }
        if (name instanceof Operand.Literal(Value.Text(String text)) && Value.Type.named(text) == null) {
            broken("Invalid attribute type name found; type: " + text
                    + ", valid types: {B,NULL,SS,BOOL,L,BS,N,NS,S,M}");
        }
    }

    public Operand sum(Operand first, Operand second, boolean subtracts) {
        requireTypes(subtracts ? "-" : "+", List.of(first, second), Set.of(Value.Type.N));
        return new Operand.Sum(first, second, subtracts);
    }

    public Operand addedOrDeleted(Update.Kind kind, Operand operand) {
        Value.Type type = operand.required(Item.EMPTY).type();
        if (!SETS.contains(type) && (kind == Update.Kind.DELETE || type != Value.Type.N)) {
            broken("Incorrect operand type for operator or function; operator: " + kind + ", operand type: "
                    + type.inWords + ", typeSet: ALLOWED_FOR_" + kind + "_OPERAND");
        }
        return operand;
    }

    private void requirePath(String function, Operand operand) {
        broken(
                operand instanceof Path
                        ? null
                        : "Operator or function requires a document path; operator or function: " + function);
    }

    /** Checks those operands whose type does not depend on the item. */
    private void requireTypes(String function, List<Operand> operands, Set<Value.Type> allowed) {
        for (Operand operand : operands) {
            Value.Type type = operand instanceof Operand.Literal(Value value)
                    ? value.type()
                    : operand instanceof Operand.Size ? Value.Type.N : null;
            if (type != null && !allowed.contains(type)) {
                broken("Incorrect operand type for operator or function; operator or function: " + function
                        + ", operand type: " + type);
            }
        }
    }
}
