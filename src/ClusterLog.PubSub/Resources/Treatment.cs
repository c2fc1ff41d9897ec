namespace ClusterLog.PubSub.Resources;

/// <summary>What the gateway does with a field of a topic, subscription or snapshot.</summary>
internal enum Treatment
{
    /// <summary>It changes what is delivered or kept, and can be updated.</summary>
    Honoured,

    /// <summary>It is honoured, and cannot be updated.</summary>
    Immutable,

    /// <summary>It is a hint, which is stored and reported back.</summary>
    Stored,

    /// <summary>Google never reports a value that a request has given it.</summary>
    Ignored,

    /// <summary>Ignoring it would lose data or weaken security, so setting it fails with UNIMPLEMENTED.</summary>
    Refused,
}
