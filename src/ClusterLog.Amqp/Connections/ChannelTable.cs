using System.Collections.Immutable;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Connections;

/// <summary>Opens and closes the channels of a logged-in connection, and hands them their frames. One call at a time.</summary>
internal sealed class ChannelTable(ConnectionState connection, VirtualHost host, int channelsMax) : IAsyncDisposable
{
    /// <summary>What an idle channel takes, about.</summary>
    private const int ChannelBytes = 2048;

    /// <summary>Null while a channel that the server has closed waits for close-ok.</summary>
    private readonly Dictionary<int, AmqpChannel?> _channels = [];
    private readonly HashSet<AmqpChannel> _unflushed = [];
    private readonly QueueDeclarations _queues = new(host);
    private readonly QueueWriter _writer = new(host, connection.Options, connection.Blocking.OnStorageFull);
    private volatile ImmutableHashSet<AmqpChannel> _open = [];

    public string VirtualHost => host.Name;

    public int ChannelsMax => channelsMax;

    public bool OwnsQueues => _queues.OwnsAny;

    /// <inheritdoc cref="ConnectionSession.HasEnded"/>
    public bool HasLostSession => host.Session.HasEnded;

    public async ValueTask HandleAsync(Frame frame, Method method, FieldReader reader)
    {
        var number = frame.Channel;
        if (connection.Unverified is { } early && (early.Channel != number || method != Method.BasicPublish))
        {
            await connection.VerifyRoutesAsync();
        }

        var isKnown = _channels.TryGetValue(number, out var channel);
        if (method == Method.ChannelOpen && !isKnown && number <= channelsMax)
        {
            connection.Hold(ChannelBytes);
            _open = _open.Add(_channels[number] = new(connection, number, host, _queues, _writer));
            connection.Send(number, Method.ChannelOpenOk, static writer => writer.Long(0));
        }
        else if (method == Method.ChannelCloseOk && channel is null)
        {
            _channels.Remove(number);
        }
        else if (!isKnown || method == Method.ChannelOpen)
        {
            throw new AmqpException(ReplyCode.ChannelError, isKnown ? "second 'channel.open' seen" : $"expected 'channel.open' on a channel from 1 to {channelsMax}");
        }
        else if (method == Method.ChannelClose)
        {
            _channels.Remove(number);
            await CloseAsync(channel);
            connection.Closing.ThrowIfCancellationRequested();
            if (channel?.CloseReason is { } failure)
            {
                SendClose(number, failure, Method.BasicPublish);
            }

            connection.Send(number, Method.ChannelCloseOk);
        }
        else if (channel is not null)
        {
            try
            {
                _unflushed.Add(channel);
                await (frame.Type == Frame.MethodType ? new(channel.HandleAsync(method, reader)) : channel.HandleContentAsync(frame));
            }
            catch (Exception error) when ((error is ClusterLogException known ? AmqpException.From(known) : error) is AmqpException { ClosesConnection: false } reason)
            {
                _channels[number] = null;
                await connection.VerifyRoutesAsync();
                await CloseAsync(channel);
                SendClose(number, host.Explain(reason, error), method);
            }
        }
    }

    /// <summary>Closes the channels that have failed to publish, or have exceeded a consumer timeout.</summary>
    public async Task CloseFailedAsync()
    {
        foreach (var (number, channel) in _channels.ToList())
        {
            if ((channel?.CloseReason ?? channel?.TimeoutReason) is { } reason)
            {
                _channels[number] = null;
                await CloseAsync(channel);
                var failure = channel!.CloseReason;
                SendClose(number, failure ?? reason, failure is null ? Method.None : Method.BasicPublish);
            }
        }
    }

    /// <summary>Any thread may call it.</summary>
    public List<ChannelSnapshot> Describe() => [.. _open.Select(static channel => channel.Describe())];

    /// <inheritdoc cref="AmqpChannel.ReturnUnacked"/>
    public void ReturnUnacked(int number) => _channels.GetValueOrDefault(number)?.ReturnUnacked();

    /// <summary>Sends the acks that have been read.</summary>
    public void Flush()
    {
        foreach (var channel in _unflushed)
        {
            channel.Flush();
        }

        _unflushed.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        var open = _channels.Values.OfType<AmqpChannel>().ToList();
        await Task.WhenAll(open.Select(static channel => channel.StopConsumersAsync()));
        await Task.WhenAll(open.Select(CloseAsync));
        if (open.Find(static channel => channel.CloseReason is not null) is { } failed)
        {
            // The client is closing the connection, and has not heard of the loss yet.
            connection.Close(new(ReplyCode.ResourceError, failed.CloseReason!.Message));
        }

        // Publishes that wait, as on a full disk, must not keep the exclusive queues alive.
        await Task.WhenAll(_queues.DisposeAsync().AsTask(), _writer.DisposeAsync().AsTask());
    }

    private void SendClose(int number, AmqpException reason, Method cause) => connection.Send(number, Method.ChannelClose, writer => reason.Write(writer, cause));

    private async Task CloseAsync(AmqpChannel? channel)
    {
        if (channel is not null)
        {
            _open = _open.Remove(channel);
            connection.Hold(-ChannelBytes);
            await channel.DisposeAsync();
        }
    }
}
