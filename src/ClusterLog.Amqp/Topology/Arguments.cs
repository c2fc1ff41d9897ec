using ClusterLog.Amqp.Wire;

namespace ClusterLog.Amqp.Topology;

/// <summary>Validates a method's optional arguments, and rejects those that nobody has read.</summary>
internal sealed class Arguments(FieldTable table)
{
    public long? Integer(string name, long min, long max) => Take(name) is not { } field ? null
        : field.Integer is { } value && value >= min && value <= max ? value : throw Invalid(name, $"an integer from {min} to {max}");

    public bool Flag(string name) => Take(name) is { } field && (field.Boolean ?? throw Invalid(name, "a boolean"));

    public string? Name(string name) => Take(name) is not { } field ? null
        : field is { Text: { } text, Bytes.Length: <= byte.MaxValue } ? text : throw Invalid(name, "a string of up to 255 bytes");

    /// <summary>The first choice is the default.</summary>
    public string Choice(string name, params string[] choices) =>
        (Name(name) ?? choices[0]) is var text && choices.Contains(text) ? text : throw Invalid(name, string.Join(" or ", choices));

    public void RejectRest()
    {
        if (table.Count > 0)
        {
            throw AmqpException.Precondition($"unsupported arg '{table.GetAt(0).Key}'");
        }
    }

    private Field? Take(string name) => table.Remove(name, out var field) && field.Type != 'V' ? field : null;

    private static AmqpException Invalid(string name, string expected) => AmqpException.Precondition($"invalid arg '{name}': expected {expected}");
}
