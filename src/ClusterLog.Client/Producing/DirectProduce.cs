using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Sends one finished batch to its partition's leader, for callers that own their epochs and retries.
/// </summary>
internal static class DirectProduce
{
    /// <param name="records">The number of records in the request's batch.</param>
    public static Task<ProduceResponse> SendAsync(
        ClusterAccess access, ProduceRequest request, int records, CancellationToken cancellationToken) =>
        SendAsync(access, request, records, sendUntil: long.MaxValue, cancellationToken);

    /// <param name="records">The number of records in the request's batch.</param>
    /// <param name="sendUntil">The timestamp after which the call fails instead of sending.</param>
    public static async Task<ProduceResponse> SendAsync(
        ClusterAccess access, ProduceRequest request, int records, long sendUntil, CancellationToken cancellationToken)
    {
        var partition = new TopicPartition(request.Topic, request.Partition);
        var snapshot = access.Metadata.Current;
        var leader = snapshot.FindLeader(partition) ?? throw snapshot.NoLeader(partition);
        var lane = request.Batch.Length > ProtocolLimits.LargeBytesMin ? Lane.LargeProduce : Lane.Produce;
        var connection = await access.Connections.GetAsync(leader.Address, lane)
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        var bytesMax = connection.Handshake.FrameBytesMaxFor(records) - ProtocolLimits.ProduceOverheadBytesMax;
        if (request.Batch.Length > bytesMax)
        {
            // A broker closes the connection on an oversized frame, so its FrameTooLarge names no one request.
            throw new ClusterLogException(
                ErrorCode.RecordTooLarge,
                $"A batch for {partition} is {request.Batch.Length} bytes, but the request limit is {bytesMax}.");
        }

        if (ExpirySupport.Refuse(connection, request.Batch.FirstSpan) is { } refusal)
        {
            // Callers keep the records and retry them until the broker is upgraded.
            throw refusal;
        }

        if (access.Time.GetTimestamp() > sendUntil)
        {
            throw new ClusterLogException(
                ErrorCode.RequestTimedOut, $"A batch for {partition} was not sent, because its lease has expired.");
        }

        return await connection.SendAsync<ProduceRequest, ProduceResponse>(
            request, access.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
    }
}
