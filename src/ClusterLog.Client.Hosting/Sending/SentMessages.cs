using ClusterLog.Client.Producing;

namespace ClusterLog.Client.Hosting.Sending;

/// <summary>What one attempt has sent through its context. Thread safe.</summary>
internal sealed class SentMessages
{
    private const long BytesMax = 64 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly List<SentMessage> _messages = [];
    private long _bytes;
    private bool _isClosed;

    /// <summary>For all attempts that have ended without sending.</summary>
    public static SentMessages None { get; } = new() { _isClosed = true };

    public int Count => _messages.Count;

    public List<SentMessage> ToList()
    {
        lock (_gate)
        {
            return [.. _messages];
        }
    }

    /// <param name="redirect">Takes the record instead of this list.</param>
    public void Add(SentMessage message, Action<ProducerRecord>? redirect)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                throw new InvalidOperationException("The handler has returned, so its context cannot send any more.");
            }

            if (redirect is not null)
            {
                redirect(message.Record);
                return;
            }

            var bytes = _bytes + BytesOf(message);
            if (bytes > BytesMax)
            {
                throw new InvalidOperationException("An attempt can send at most 64 MiB through its context.");
            }

            _bytes = bytes;
            _messages.Add(message);
        }
    }

    public void DiscardAfter(int count)
    {
        lock (_gate)
        {
            if (_messages.Count > count)
            {
                _messages.RemoveRange(count, _messages.Count - count);
                _bytes = _messages.Sum(BytesOf);
            }
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    private static long BytesOf(SentMessage message) =>
        RecordHeaders.BytesMaxOf(message.Record, RecordHeaders.ToWire(message.Record.Headers, allowDuplicates: true));
}
