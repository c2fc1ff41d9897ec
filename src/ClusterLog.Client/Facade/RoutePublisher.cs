using System.Text;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Serializing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Publishes through exchanges and SNS topics, by the same rules as their own clients. A message whose response is lost
/// is sent again, so it arrives at least once. Messages keep their order if each call is awaited. Thread safe.
/// </summary>
public sealed class RoutePublisher
{
    private readonly ClusterAccess _access;

    internal RoutePublisher(ClusterAccess access) => _access = access;

    /// <summary>Completes when the copies are committed. Needs Write on the exchange.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownTopic"/>: the exchange does not exist; <see cref="ErrorCode.QueueFull"/>: one queue
    /// refused its copy, and the others keep theirs.
    /// </exception>
    public Task<PublishReport> PublishAsync(ExchangeMessage message, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(message);
        var routed = new RoutedMessage(
            IsExchange: true,
            message.Exchange,
            message.VirtualHost,
            message.RoutingKey,
            Encoding.UTF8.GetBytes(message.Headers.ToJsonString()),
            [.. message.Properties],
            message.Body);
        return SendAsync(routed, cancellationToken);
    }

    /// <summary>Completes when the copies are committed or refused. Needs Write on the SNS topic.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownTopic"/>: it does not exist.</exception>
    public Task<PublishReport> PublishAsync(SnsMessage message, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(message);
        var routed = new RoutedMessage(
            IsExchange: false,
            message.Topic,
            VirtualHost: "",
            RoutingKey: "",
            Encoding.UTF8.GetBytes(message.Attributes.ToJsonString()),
            [.. message.Properties],
            TextSerializer.Strict.GetBytes(message.Body));
        return SendAsync(routed, cancellationToken);
    }

    private async Task<PublishReport> SendAsync(RoutedMessage message, CancellationToken cancellationToken)
    {
        // The broker would close the connection, which other calls share.
        var bytes = (long)message.Body.Length + message.Headers.Length
            + Encoding.UTF8.GetByteCount(message.Source + message.VirtualHost + message.RoutingKey)
            + message.Properties.Sum(static one => (long)Encoding.UTF8.GetByteCount($"{one}"));
        if (bytes > ProtocolLimits.LargeRecordBytesMax)
        {
            throw new ClusterLogException(
                ErrorCode.RecordTooLarge,
                $"A message has at most {ProtocolLimits.LargeRecordBytesMax} bytes; found {bytes}.");
        }

        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<PublishRoutedRequest, PublishRoutedResponse>(new(message), token),
            cancellationToken).ConfigureAwait(false);
        var outcome = response.Outcome;
        if (outcome.Error != ErrorCode.None)
        {
            throw new ClusterLogException(outcome.Error, outcome.Reason);
        }

        return new(outcome.IsRouted, message.IsExchange ? null : outcome.MessageId);
    }
}
