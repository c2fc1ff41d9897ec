using System.Diagnostics;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Native;

/// <summary>
/// One request from its frame to its reply. Holds its place in the connection's window until the reply is written.
/// Answered exactly once, by any thread. A produce or a fetch is not touched after that, but by the writer of its reply:
/// the object is used again, for a later request of the same connection.
/// </summary>
internal sealed class ClientRequest
{
    /// <summary>What a client is told to wait when replies hold as many bytes as they may.</summary>
    private const int BusyRetryMs = 50;

    private Activity? _span;
    private TimeSpan _waited;
    private long _windowBytes;
    private long _heldBytes;
    private IDisposable? _held;
    private bool _isToBeReused;

    public ClientRequest(ClientConnection connection, in RequestHeader header, long startedAt)
    {
        Connection = connection;
        Begin(header, startedAt);
    }

    /// <summary>The same for all requests that this object is used for.</summary>
    public ClientConnection Connection { get; }

    public RequestHeader Header { get; private set; }

    /// <summary>The time stamp at which its frame was complete.</summary>
    public long StartedAt { get; private set; }

    /// <summary>What answers it, where it is a produce request.</summary>
    public ProduceReply ProduceReply => field ??= new ProduceReply(this);

    public uint CorrelationId => Header.CorrelationId;

    public string ApiName => ApiRegistry.Find(Header.Api)?.Name ?? "unknown";

    /// <summary>Its span in the trace that it names; null where there is none.</summary>
    public Activity? Span => _span;

    /// <summary>What the request holds of its connection's window, in bytes.</summary>
    public long WindowBytes => _windowBytes;

    /// <summary>A spare one of the connection's, or else a new one.</summary>
    public static ClientRequest Of(ClientConnection connection, in RequestHeader header, long startedAt)
    {
        var spare = connection.SpareRequests.Take();
        spare?.Begin(header, startedAt);
        return spare ?? new ClientRequest(connection, header, startedAt);
    }

    /// <summary>Makes the request weigh in its connection's window until its reply is written.</summary>
    public void Weigh(long bytes)
    {
        _windowBytes += bytes;
        Connection.Window.AddBytes(bytes);
    }

    /// <summary>Whether it takes no room in its connection's window any more.</summary>
    public bool IsShelved { get; private set; }

    /// <summary>
    /// It waits for something that later requests of the same connection may bring about, as workers' do: they must not wait for
    /// it. Before it is answered; to repeat it does nothing.
    /// </summary>
    public void Shelve()
    {
        if (!IsShelved)
        {
            IsShelved = true;
            Connection.Window.Shelve(_windowBytes);
            _windowBytes = 0;
        }
    }

    /// <summary>Takes what a reply holds of the broker's memory until it is written; false where that is too much.</summary>
    public bool TryHold(long bytes)
    {
        if (!Connection.Services.BytesBuffered.TryTake(bytes))
        {
            return false;
        }

        _heldBytes += bytes;
        return true;
    }

    /// <summary>As <see cref="TryHold"/>, for records.</summary>
    /// <exception cref="BrokerException">TooManyRequests: it would be too much.</exception>
    public void HoldRecords(long bytes)
    {
        if (!TryHold(bytes))
        {
            var services = Connection.Services;
            throw new BrokerException(
                ErrorCode.TooManyRequests,
                $"Clients have not taken {services.BytesBuffered.Taken} bytes of this broker's replies; the limit BytesBufferedMax is {services.Options.Limits.BytesBufferedMax}.",
                BusyRetryMs);
        }
    }

    /// <summary>Keeps the memory that the reply is made of until that is sent. Once.</summary>
    public void Hold(IDisposable memory) => _held = memory;

    /// <summary>The reply is written, or never will be: gives back what it held. Once.</summary>
    public void Release()
    {
        Connection.Services.BytesBuffered.Give(_heldBytes);
        _held?.Dispose();
        _held = null;
    }

    /// <summary>It has been released and has left the window: the caller is the last who had it.</summary>
    public void GiveBack()
    {
        if (Interlocked.Exchange(ref _isToBeReused, false))
        {
            Connection.SpareRequests.Add(this);
        }
    }

    /// <summary>
    /// Waits until there is something to answer with, or the time is up: then what is there is the answer. That is no part of the
    /// time that the request takes.
    /// </summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async Task WaitForNewsAsync(Task news, TimeSpan time)
    {
        var since = Connection.Services.Time.GetTimestamp();
        try
        {
            await news.WaitAsync(time, Connection.Services.Time, Connection.Closed);
        }
        catch (TimeoutException)
        {
            // There was no news.
        }
        finally
        {
            HasWaited(since);
        }
    }

    /// <summary>It has waited for news from a time stamp until now: that is no part of the time that it takes.</summary>
    public void HasWaited(long since) => _waited += Connection.Services.Time.GetElapsedTime(since);

    public void Succeed<TResponse>(TResponse response)
        where TResponse : IWireFields<TResponse> => SucceedWith(new SuccessReply<TResponse>(this, response));

    /// <summary>The same with a reply to this request that is there already.</summary>
    public void SucceedWith(Reply reply)
    {
        End(ErrorCode.None, string.Empty);
        Connection.Replies.Add(reply);
    }

    /// <param name="leader">Who takes such requests, where another broker does and it is known.</param>
    public void Fail(ErrorCode code, string message, int retryAfterMs = 0, LeaderHint? leader = null)
    {
        // Each client that leaves has a request that waits for news: nothing has failed then.
        if (code != ErrorCode.ShuttingDown || !Connection.Closed.IsCancellationRequested)
        {
            Connection.Services.Metrics.RequestFailed(ApiName, code.ToString());
        }

        if (Connection.Services.Logger.IsEnabled(LogLevel.Debug))
        {
            Connection.Services.Logger.RequestRefused(ApiName, CorrelationId, Connection.Name, code, message);
        }

        End(code, message);
        Connection.Replies.Add(new ErrorReply(this, code, message, retryAfterMs, leader));
    }

    private void Begin(in RequestHeader header, long startedAt)
    {
        (Header, StartedAt, IsShelved) = (header, startedAt, false);
        (_waited, _windowBytes, _heldBytes) = (TimeSpan.Zero, 0, 0);
        _isToBeReused = header.Api is ApiKey.Produce or ApiKey.Fetch;
        _span = RequestTracing.Start(header, Connection.Services.Options.BrokerId);
    }

    private void End(ErrorCode code, string message)
    {
        Connection.Services.Metrics.RequestEnded(ApiName, Connection.Services.Time.GetElapsedTime(StartedAt) - _waited);
        if (_span is not null)
        {
            RequestTracing.End(_span, code, message);
        }
    }
}
