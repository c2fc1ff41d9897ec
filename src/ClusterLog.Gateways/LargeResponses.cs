using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Gateways;

/// <summary>
/// Bounds the bytes of large records in the HTTP responses that one front end is sending. Nobody waits, because a
/// waiter would keep its records in memory. The broker's own budget cannot serve here: the reads that feed these
/// responses queue for it, so they would always come first. Thread safe.
/// </summary>
/// <param name="smallBytesMax">Responses up to this size are not counted.</param>
internal sealed class LargeResponses(long bytesMax, int smallBytesMax = LargeResponses.SmallBytesMax)
{
    /// <summary>A response of ordinary records is never larger, and is not counted.</summary>
    public const int SmallBytesMax = 4 << 20;

    private readonly int _smallBytesMax = smallBytesMax;
    private long _heldBytes;

    /// <summary>Starts counting the records of one response, until the result is disposed.</summary>
    public Share Open() => new(this);

    private bool TryTake(long bytes)
    {
        // The last one may exceed the limit, so that a response of any size can be sent.
        if (Interlocked.Add(ref _heldBytes, bytes) - bytes < bytesMax)
        {
            return true;
        }

        Interlocked.Add(ref _heldBytes, -bytes);
        return false;
    }

    /// <summary>One response's part. Not thread safe.</summary>
    internal sealed class Share(LargeResponses all) : IDisposable
    {
        private long _bytes;

        /// <summary>Makes room for a response of this size in total. False if there is none.</summary>
        public bool TryHold(long bytes)
        {
            if (bytes <= Math.Max(all._smallBytesMax, _bytes))
            {
                return true;
            }

            var isTaken = all.TryTake(bytes - _bytes);
            _bytes = isTaken ? bytes : _bytes;
            if (isTaken && bytes > SmallBytesMax)
            {
                PoolHeadroom.Raise();
            }

            return isTaken;
        }

        /// <exception cref="ClusterLogException">TooManyRequests: there is no room.</exception>
        public void Hold(long bytes)
        {
            if (!TryHold(bytes))
            {
                throw Busy();
            }
        }

        /// <summary>As <see cref="Hold"/>. Records without room are released, which counts as no failure.</summary>
        public async Task HoldAsync(ClusterLogClient client, string subscription, IReadOnlyList<LeasedRecord> records)
        {
            if (!TryHold(records.Sum(static one => (long)one.Record.PayloadBytes)))
            {
                await client.SettleAsync(subscription, [new SettleCall(records, SettleVerb.Release)]);
                throw Busy();
            }
        }

        /// <summary>Frees what is held. The share can be used again.</summary>
        public void Dispose()
        {
            if (_bytes > 0)
            {
                Interlocked.Add(ref all._heldBytes, -_bytes);
                _bytes = 0;
            }
        }

        private static ClusterLogException Busy() =>
            new(ErrorCode.TooManyRequests, "The broker is sending too many large records to other clients.")
            {
                RetryAfter = TimeSpan.FromSeconds(1),
            };
    }
}
