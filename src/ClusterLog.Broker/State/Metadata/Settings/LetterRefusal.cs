namespace ClusterLog.Broker.State.Metadata;

/// <summary>Why brokers did not give a subscription the dead-letter topic NAME.dead. The numbers are stored.</summary>
internal enum LetterRefusal
{
    None = 0,

    /// <summary>The name belongs to another tenant than the subscription.</summary>
    OtherTenant = 1,

    /// <summary>A deny rule covers the name.</summary>
    Denied = 2,

    /// <summary>Somebody else has created the topic, and the worker may not write to it.</summary>
    Taken = 3,

    TenantLimit = 4,

    /// <summary>Any other lasting refusal, such as a limit of the cluster or a compacted topic.</summary>
    Unusable = 5,
}
