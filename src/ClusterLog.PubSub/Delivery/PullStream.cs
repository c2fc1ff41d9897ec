using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Responses;
using ClusterLog.Protocol.Tracking;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.PubSub.Delivery;

/// <summary>One StreamingPull call: a loop that sends messages, and one that serves the client's requests.</summary>
internal sealed class PullStream(
    IServerStreamWriter<StreamingPullResponse> responses,
    Receiving receiving,
    Settling settling,
    OpenStreams streams,
    TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ReceiveWait = TimeSpan.FromSeconds(20);

    // A stream without credit asks the leaders what has ended. The pause doubles while they know no more than it does.
    private static readonly TimeSpan CheckPauseMin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan CheckPauseMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CheckPauseWithCredit = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _writing = new(1);
    private volatile StreamingPullResponse.Types.SubscriptionProperties? _properties;
    private volatile int _deadlineSeconds;
    private ResourceName _name;
    private CancellationToken _callAborted;
    private HttpContext _http = null!;
    private TimeSpan _checkPause = CheckPauseMin;
    private long _checkedAt = time.GetTimestamp();

    public async Task RunAsync(IAsyncStreamReader<StreamingPullRequest> requests, ServerCallContext context)
    {
        var call = PubSubCall.Of(context);
        if (!await requests.MoveNext(call.Aborted))
        {
            return;
        }

        var first = requests.Current;
        _callAborted = call.Aborted;
        _http = context.GetHttpContext();
        _name = ResourceName.Parse(first.Subscription, ResourceName.Subscriptions);
        SetDeadline(first.StreamAckDeadlineSeconds);
        var stored = await call.ReadAsync(_name, Task.FromResult);
        Follow(call, stored);
        call.Connection?.Hold(context.GetHttpContext().Response, ResourceUse.Receiver(stored.Topic.Name, stored.Name));
        var credit = streams.Open(stored.Name, new(first.MaxOutstandingMessages, first.MaxOutstandingBytes));
        call.Host.CountStreams(1);
        try
        {
            await context.WriteResponseHeadersAsync([]);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
            call = call with { Aborted = stop.Token };
            Task[] loops = [ServeRequestsAsync(call, requests), SendMessagesAsync(call, credit)];
            var ended = await Task.WhenAny(loops);
            await stop.CancelAsync();
            await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ended;
        }
        finally
        {
            call.Host.CountStreams(-1);
            streams.Close(credit);
        }
    }

    public void Dispose() => _writing.Dispose();

    private void SetDeadline(int seconds) => _deadlineSeconds = seconds is > 0 and <= PubSubLimits.AckDeadlineSecondsMax
        ? seconds
        : throw Statuses.Invalid(
            "The value for stream_ack_deadline_seconds is out of bounds. It must be from 1 to 600.");

    /// <summary>Notes the subscription's current properties.</summary>
    private void Follow(PubSubCall call, StoredSubscription subscription)
    {
        call.RequirePull(subscription);
        _properties = new()
        {
            ExactlyOnceDeliveryEnabled = call.IsExactlyOnce(subscription),
            MessageOrderingEnabled = subscription.IsByKey,
        };
    }

    /// <summary>Ends when the client closes its side.</summary>
    private async Task ServeRequestsAsync(PubSubCall call, IAsyncStreamReader<StreamingPullRequest> requests)
    {
        var expectsPongs = requests.Current.ProtocolVersion >= 1;
        await SettleAsync(call, requests.Current);
        while (await requests.MoveNext(call.Aborted))
        {
            var request = requests.Current;
            if (request is not { MaxOutstandingMessages: 0, MaxOutstandingBytes: 0, ProtocolVersion: 0 })
            {
                throw Statuses.Invalid("Flow control and protocol_version can be set only in the first request.");
            }

            if (request.StreamAckDeadlineSeconds != 0)
            {
                SetDeadline(request.StreamAckDeadlineSeconds);
            }

            await SettleAsync(call, request);
            if (expectsPongs && request is { AckIds.Count: 0, ModifyDeadlineAckIds.Count: 0 })
            {
                await WriteAsync(new(), call.Aborted);
            }
        }
    }

    private async Task SettleAsync(PubSubCall call, StreamingPullRequest request)
    {
        if (request.ModifyDeadlineAckIds.Count != request.ModifyDeadlineSeconds.Count)
        {
            throw Statuses.Invalid("modify_deadline_ack_ids and modify_deadline_seconds must have the same length.");
        }

        var changes = request.ModifyDeadlineAckIds.Zip(
            request.ModifyDeadlineSeconds, static (id, to) => (id, (int?)to));
        if (changes.ToArray() is [_, ..] deadlines && await settling.SettleAsync(call, _name, deadlines) is { } changed)
        {
            var response = new StreamingPullResponse
            {
                ModifyAckDeadlineConfirmation =
                    new() { AckIds = { changed.Done }, InvalidAckIds = { changed.Invalid } },
            };
            await WriteAsync(response, call.Aborted);
        }

        var acks = request.AckIds.Select(static id => (id, default(int?))).ToArray();
        if (acks.Length > 0 && await settling.SettleAsync(call, _name, acks) is { } acked)
        {
            var response = new StreamingPullResponse
            {
                AcknowledgeConfirmation = new()
                {
                    AckIds = { acked.Done },
                    InvalidAckIds = { acked.Invalid },
                    UnorderedAckIds = { acked.Unordered },
                },
            };
            await WriteAsync(response, call.Aborted);
        }
    }

    private async Task SendMessagesAsync(PubSubCall call, StreamCredit credit)
    {
        while (true)
        {
            await call.ReadAsync(_name, async subscription =>
            {
                var room = credit.Room;
                var untilCheck = (room.IsEmpty ? _checkPause : CheckPauseWithCredit) - time.GetElapsedTime(_checkedAt);
                await (untilCheck <= TimeSpan.Zero ? FreeEndedAsync(call, subscription, credit)
                    : room.IsEmpty ? credit.Freed.WaitAsync(untilCheck, time, call.Aborted).AsTask()
                    : SendAsync(call, subscription, credit));
                return true;
            });
            call.Aborted.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Frees the credit of messages that have expired, or were settled through another broker.</summary>
    private async Task FreeEndedAsync(PubSubCall call, StoredSubscription subscription, StreamCredit credit)
    {
        var (topic, freed) = (subscription.Topic, 0);
        foreach (var leases in credit.List())
        {
            var ended = await call.Client.FindEndedLeasesAsync(
                subscription.Name, new(topic.Name, leases.Key), topic.Id, leases, call.Aborted);
            freed += ended.Count(one => credit.Free(leases.Key, one.Offset, one.Token));
        }

        _checkPause = freed > 0 ? CheckPauseMin : new(Math.Min(2 * _checkPause.Ticks, CheckPauseMax.Ticks));
        _checkedAt = time.GetTimestamp();
    }

    private async Task SendAsync(PubSubCall call, StoredSubscription subscription, StreamCredit credit)
    {
        var seconds = _deadlineSeconds;
        using var memory = receiving.OpenMemory(call);
        var records = await receiving.ReceiveAsync(
            call, memory, subscription, credit.Room, TimeSpan.FromSeconds(seconds) + StreamCredit.Grace, ReceiveWait);

        // The settings may have changed during the wait.
        subscription = call.Host.FindSubscription(subscription.Name) is { } now
            && now.Version == subscription.Version
            ? now
            : subscription;
        Follow(call, subscription);
        if (records.Count > 0)
        {
            credit.Add(records, seconds);
            var messages = await Receiving.ToMessagesAsync(call, subscription, records, credit.Id);
            using var guard = StallGuard.Start(_http, memory, memory.UsedBytes);
            await WriteAsync(new() { ReceivedMessages = { messages } }, call.Aborted);
        }
    }

    private async Task WriteAsync(StreamingPullResponse response, CancellationToken cancellationToken)
    {
        // Clients read the properties from every response.
        response.SubscriptionProperties = _properties;
        await _writing.WaitAsync(cancellationToken);
        try
        {
            // Cancelling a write resets the stream, so the client would see CANCELLED instead of the call's status.
            await responses.WriteAsync(response, _callAborted);
        }
        finally
        {
            _writing.Release();
        }
    }
}
