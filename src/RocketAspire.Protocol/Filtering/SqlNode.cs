using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Protocol.Filtering;

/// <summary>A part of a parsed expression. Evaluating it throws nothing: what can't be compared is <see cref="SqlValue.Error"/>.</summary>
internal abstract class SqlNode(int depth = 1)
{
    /// <summary>Nested parts below it; bounded, since evaluation recurses.</summary>
    public int Depth => depth;

    /// <summary>Gives true, false or null.</summary>
    public virtual bool IsBoolean => true;

    public abstract SqlValue Evaluate(ReadOnlySpan<byte> properties);
}

internal sealed class SqlConstant(SqlValue value) : SqlNode
{
    public SqlValue Value => value;

    public override bool IsBoolean => value.Kind is SqlKind.Boolean or SqlKind.Null;

    public override SqlValue Evaluate(ReadOnlySpan<byte> properties) => value;
}

/// <summary>A message's property: a string, or null when it hasn't one.</summary>
internal sealed class SqlProperty(string name) : SqlNode
{
    private readonly byte[] _name = Encoding.UTF8.GetBytes(name);

    public override bool IsBoolean => false;

    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var value = MessageProperties.Find(properties, _name);
        return value.IsEmpty ? SqlValue.Null : SqlValue.Of(Encoding.UTF8.GetString(value));
    }
}

internal sealed class SqlNegation(SqlNode operand) : SqlNode(operand.Depth + 1)
{
    public override bool IsBoolean => false;

    public override SqlValue Evaluate(ReadOnlySpan<byte> properties) => operand.Evaluate(properties).Negate();
}

/// <summary>A property where a truth value belongs: being a string it is never true.</summary>
internal sealed class SqlBooleanCast(SqlNode operand) : SqlNode(operand.Depth + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var value = operand.Evaluate(properties);
        return value.Kind is SqlKind.Null or SqlKind.Error or SqlKind.Boolean ? value : SqlValue.False;
    }
}

internal sealed class SqlNot(SqlNode operand) : SqlNode(operand.Depth + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var value = operand.Evaluate(properties);
        return value.IsTrue ? SqlValue.False : value.IsFalse ? SqlValue.True : value;
    }
}

/// <summary>AND or OR of any number of parts, in their order: a row of them is no deeper than two.</summary>
internal sealed class SqlLogic(bool isOr, SqlNode[] parts) : SqlNode(parts.Max(static part => part.Depth) + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var sawNull = false;
        foreach (var part in parts)
        {
            var value = part.Evaluate(properties);
            if (value.IsError) return value;
            if (isOr ? value.IsTrue : value.IsFalse) return value;
            sawNull |= value.IsNull;
        }

        return sawNull ? SqlValue.Null : SqlValue.Of(!isOr);
    }
}

internal sealed class SqlEquality(SqlNode left, SqlNode right) : SqlNode(Math.Max(left.Depth, right.Depth) + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var one = left.Evaluate(properties);
        return one.IsError ? one : SqlValue.AreEqual(one, right.Evaluate(properties));
    }
}

/// <summary>One of &gt; &gt;= &lt; &lt;=.</summary>
internal sealed class SqlOrder(SqlNode left, SqlNode right, Func<int, bool> wanted) : SqlNode(Math.Max(left.Depth, right.Depth) + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var one = left.Evaluate(properties);
        if (one.IsNull || one.IsError) return one;
        var other = right.Evaluate(properties);
        if (other.IsNull || other.IsError) return other;
        return SqlValue.TryOrder(one, other, out var order) ? SqlValue.Of(wanted(order)) : SqlValue.Error;
    }
}

/// <summary>
/// [NOT] BETWEEN, with the results of two comparisons joined by AND (OR). It evaluates its operand once: twice would double the work with
/// each level of nesting.
/// </summary>
internal sealed class SqlBetween(SqlNode operand, SqlNode low, SqlNode high, bool not)
    : SqlNode(Math.Max(operand.Depth, Math.Max(low.Depth, high.Depth)) + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var value = operand.Evaluate(properties);
        if (value.IsNull || value.IsError) return value;
        var below = IsBeyond(value, low.Evaluate(properties), -1);
        if (below.IsError) return below;
        if (below.IsTrue) return SqlValue.Of(not);
        var above = IsBeyond(value, high.Evaluate(properties), 1);
        if (above.IsError) return above;
        if (above.IsTrue) return SqlValue.Of(not);
        return below.IsNull || above.IsNull ? SqlValue.Null : SqlValue.Of(!not);
    }

    private static SqlValue IsBeyond(SqlValue value, SqlValue bound, int side) =>
        bound.IsNull || bound.IsError ? bound
        : SqlValue.TryOrder(value, bound, out var order) ? SqlValue.Of(Math.Sign(order) == side)
        : SqlValue.Error;
}

internal sealed class SqlIn(SqlNode property, HashSet<string> values, bool not) : SqlNode
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        var value = property.Evaluate(properties);
        return value.IsNull ? value : SqlValue.Of(values.Contains(value.Text) != not);
    }
}

/// <summary>
/// 5.x's CONTAINS, STARTSWITH and ENDSWITH. Without the property, or with an empty string to look for, both they and their opposites are
/// false.
/// </summary>
internal sealed class SqlTextMatch(SqlNode operand, string search, Func<string, string, bool> matches, bool not)
    : SqlNode(operand.Depth + 1)
{
    public override SqlValue Evaluate(ReadOnlySpan<byte> properties)
    {
        if (search.Length == 0) return SqlValue.False;
        var value = operand.Evaluate(properties);
        if (value.IsError) return value;
        return value.Kind == SqlKind.Text ? SqlValue.Of(matches(value.Text, search) != not) : SqlValue.False;
    }
}
