using ClusterLog.Client.Records;

namespace ClusterLog.Client.Queues;

internal sealed record AckInput(Worker Worker, LeasedRecord Lease) : HandlerInput;
