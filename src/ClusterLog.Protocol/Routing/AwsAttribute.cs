namespace ClusterLog.Protocol.Routing;

/// <summary>What the cluster does with an attribute of an SQS queue, an SNS topic or an SNS subscription.</summary>
internal enum AwsHandling
{
    /// <summary>It has the effect that AWS documents.</summary>
    Honored,

    /// <summary>It is validated, stored and reported back, and has no effect.</summary>
    Stored,

    /// <summary>It asks for encryption. A value other than the default needs encryption at rest.</summary>
    StoredIfEncrypted,

    /// <summary>Ignoring it would lose data or weaken security, so only its empty value is accepted.</summary>
    Refused,
}

/// <summary>One row of <see cref="AwsAttributes"/>.</summary>
/// <param name="Handling">What the cluster does with it.</param>
/// <param name="Normalize">
/// Returns the stored form of a value, or null if it is invalid. It may also throw a <see cref="FormatException"/>
/// that says why, or an <see cref="AwsRefusalException"/>.
/// </param>
/// <param name="Default">The value while it is not set.</param>
internal sealed record AwsAttribute(AwsHandling Handling, Func<string, string?> Normalize, string Default = "")
{
    /// <summary>Whether only FIFO queues or topics have it.</summary>
    public bool IsFifoOnly { get; init; }

    /// <summary>Whether brokers below the compatibility feature level reject it.</summary>
    public bool NeedsCompatibility { get; init; }
}

/// <summary>A value that is valid in AWS, but that the cluster can neither honor nor safely ignore.</summary>
internal sealed class AwsRefusalException(string message) : FormatException(message);
