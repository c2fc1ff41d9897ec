namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>An outbox record that the cluster refused.</summary>
/// <param name="Id">The id of its row.</param>
/// <param name="Topic">Its destination.</param>
/// <param name="MessageId">Its message id.</param>
/// <param name="Error">The error code and message of the last attempt.</param>
public sealed record FailedOutboxRecord(long Id, string Topic, string MessageId, string Error);
