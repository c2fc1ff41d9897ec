namespace ClusterLog.Amqp.Model;

/// <summary>The values that an argument may have.</summary>
/// <param name="Expected">Describes them in an error.</param>
/// <param name="Allows">Whether a value is one of them.</param>
internal sealed record ArgumentRule(string Expected, Func<Field, bool> Allows)
{
    /// <summary>For arguments that RabbitMQ does not validate.</summary>
    public static ArgumentRule Any { get; } = new("any value", static _ => true);

    public static ArgumentRule Flag { get; } = new("a boolean", static value => value.Boolean is not null);

    public static ArgumentRule Name { get; } =
        new("a string of up to 255 bytes", static value => value is { Type: 'S', Bytes.Length: <= byte.MaxValue });

    public static ArgumentRule Integer(long min, long max = long.MaxValue) => new(
        max == long.MaxValue ? $"an integer of at least {min}" : $"an integer from {min} to {max}",
        value => value.Integer >= min && value.Integer <= max);

    public static ArgumentRule Choice(params string[] choices) =>
        new(string.Join(" or ", choices), value => choices.Contains(value.Text));

    /// <summary>The valid value of an argument, or the default field if it is absent or void.</summary>
    public Field Read(FieldTable table, string name) => table.Find(name) switch
    {
        { Type: '\0' or 'V' } => default,
        var value when Allows(value) => value,
        _ => throw AmqpException.Precondition($"invalid arg '{name}': expected {Expected}"),
    };
}
