namespace ClusterLog.Web.Routing;

/// <summary>A stop on the way of a message, with the stops that can follow.</summary>
/// <param name="Name">The given name of an exchange, queue or SNS topic, or a URL.</param>
internal sealed record FlowNode(FlowKind Kind, string Name, string VirtualHost)
{
    public FlowLink Via { get; init; }

    /// <summary>What a message needs to come here: a binding key, headers or a filter policy.</summary>
    public string? Condition { get; init; }

    /// <summary>An exchange's type.</summary>
    public string? Type { get; init; }

    /// <summary>Where a queue without a dead-letter exchange keeps its dead letters.</summary>
    public string? DeadLetterTopic { get; init; }

    /// <summary>It does not exist, or the caller may not describe it.</summary>
    public bool IsMissing { get; init; }

    /// <summary>It is elsewhere in the tree too, and what follows it is listed there.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether a test message comes here. Null without a test.</summary>
    public bool? IsReached { get; init; }

    public IReadOnlyList<FlowNode> Next { get; init; } = [];

    /// <summary>How many further stops follow it and are left out.</summary>
    public int Omitted { get; init; }
}

/// <summary>What a <see cref="FlowNode"/> is.</summary>
internal enum FlowKind
{
    Exchange,
    Queue,
    SnsTopic,
    Endpoint,
}

/// <summary>How a message comes to a <see cref="FlowNode"/>.</summary>
internal enum FlowLink
{
    Publish,
    Binding,
    Subscription,
    Alternate,
    DeadLetter,
}
