namespace ClusterLog.Client;

/// <summary>A subscription that brokers push.</summary>
/// <param name="Subscription">Its name.</param>
/// <param name="Owner">The user whose rights the deliveries use.</param>
/// <param name="Options">The endpoint and delivery options.</param>
public sealed record PushDescription(string Subscription, string Owner, PushOptions Options);
