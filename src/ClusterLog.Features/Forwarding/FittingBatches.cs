using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Features.Forwarding;

/// <summary>Stores messages in a queue, which refuses a broker's batch that would exceed its length limit.</summary>
internal static class FittingBatches
{
    /// <summary>Sends all messages as one batch, or in smaller ones until the queue is full.</summary>
    /// <returns>How many of the first messages are stored, and why the others may not be.</returns>
    public static async Task<(int Stored, string? Problem)> SendAsync<T>(
        List<T> messages, Func<List<T>, Task<(ErrorCode Error, string Message)>> send)
    {
        var stored = 0;
        try
        {
            for (var size = messages.Count; stored < messages.Count;)
            {
                size = Math.Min(size, messages.Count - stored);
                var (error, problem) = await send(messages.GetRange(stored, size));
                if (error == ErrorCode.None)
                {
                    stored += size;
                }
                else if (error == ErrorCode.QueueFull && size > 1)
                {
                    size /= 2;
                }
                else
                {
                    return (stored, problem);
                }
            }

            return (stored, null);
        }
        catch (Exception error) when (error is BrokerException or PeerUnavailableException)
        {
            return (stored, error.Message);
        }
    }
}
