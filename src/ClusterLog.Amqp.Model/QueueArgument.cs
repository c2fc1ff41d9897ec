namespace ClusterLog.Amqp.Model;

/// <summary>A queue argument that RabbitMQ knows. An absent value is the default <see cref="Field"/>.</summary>
internal sealed record QueueArgument(string Name, ArgumentRule Rule)
{
    /// <summary>Sets or resets what it controls. Null for a hint, which is only stored and reported.</summary>
    public Func<QueueDefinition, Field, QueueDefinition>? Apply { get; init; }

    /// <summary>Chooses between the declared value and a policy's. Null if policies cannot set it.</summary>
    public Func<QueueDefinition, Field, Field, Field>? Merge { get; init; }

    /// <summary>Whether a policy's value reaches classic queues.</summary>
    public bool HasPolicyForClassic { get; init; } = true;

    public bool IsForQueues { get; init; } = true;

    public bool IsForStreams { get; init; }

    /// <summary>Whether a redeclaration must repeat it.</summary>
    public bool IsCompared { get; init; } = true;

    /// <summary>Maps values with the same effect to one text for that comparison. Null stands for no value.</summary>
    public Func<string?, string?> Normalize { get; init; } = static text => text;

    public string PolicyKey => Name["x-".Length..];

    /// <summary>Its value as a redeclaration compares it and an error shows it.</summary>
    public string? TextIn(FieldTable table) => Normalize(table.Find(Name) switch
    {
        { Type: '\0' or 'V' } => null,
        { Integer: { } number } => $"{number}",
        { Boolean: { } flag } => flag ? "true" : "false",
        var other => other.Text ?? Convert.ToHexString(other.Bytes.Span),
    });
}
