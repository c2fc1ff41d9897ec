namespace ClusterLog.Client;

/// <summary>The result of publishing through an exchange or SNS topic.</summary>
/// <param name="IsRouted">False if no binding or subscription matched, so that the message was not stored.</param>
/// <param name="MessageId">The id that an SNS topic gave it; null for an exchange.</param>
public sealed record PublishReport(bool IsRouted, string? MessageId);
