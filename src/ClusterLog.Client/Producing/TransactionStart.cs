namespace ClusterLog.Client.Producing;

/// <summary>The producer id and epoch of a new transaction.</summary>
/// <param name="Open">The participants on which the previous commit has opened it already.</param>
internal sealed record TransactionStart(ProducerIdentity Identity, IReadOnlySet<ParticipantBlock>? Open = null);
