using System.Text.Json;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Routes;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management;

/// <summary>Publishes a native client's message as a channel with confirms does. Thread safe.</summary>
internal sealed class ExchangePublisher(
    AmqpOptions options, MemoryBudget budget, TopologyCache topology, ILocalBroker broker, TimeProvider time)
{
    private const int Persistent = 2;

    /// <summary>The caller has made sure that the metadata is current.</summary>
    /// <returns>Whether any queue matched.</returns>
    public async Task<bool> PublishAsync(
        ClientLease lease, RouteDraft draft, string virtualHost, string routingKey, CancellationToken cancellationToken)
    {
        try
        {
            if (virtualHost.Length == 0)
            {
                throw JsonBody.Missing("vhost");
            }

            var host = new VirtualHost(ManagementRoute.RequireShort("vhost", virtualHost), lease, broker, topology);
            return await PublishAsync(host, Read(draft, routingKey), cancellationToken);
        }
        catch (Exception error) when (error is AmqpException or ManagementException)
        {
            var code = (error as AmqpException)?.Code switch
            {
                ReplyCode.NotFound => ErrorCode.UnknownTopic,
                ReplyCode.AccessRefused => ErrorCode.AccessDenied,
                _ => ErrorCode.InvalidArgument,
            };
            throw new ClusterLogException(code, $"Cannot publish: {PrintableText.ForError(error.Message)}.");
        }
    }

    private Message Read(RouteDraft draft, string routingKey)
    {
        var exchange = ManagementRoute.RequireShort("exchange", draft.Source);
        var headers = FieldJson.ToTable(JsonBody.Parse(draft.Headers).Element);
        var message = new Message(exchange, ManagementRoute.RequireShort("routing key", routingKey))
        {
            Headers = headers.Count > 0 ? headers : null,
            Body = draft.Body,
        };
        message[Property.DeliveryMode] = Field.Of(Persistent, 'B');
        var properties = draft.ReadProperties(MessageJson.PropertyNames);
        MessageJson.ReadProperties(new(JsonSerializer.SerializeToElement(properties)), message);

        if (message[Property.DeliveryMode].Integer is not (1 or Persistent))
        {
            throw JsonBody.Invalid("delivery_mode", "1 or 2");
        }

        // AMQP consumers get the headers and properties in one frame.
        var frame = new FrameWriter();
        message.WriteHeader(frame, channel: 1);
        if (frame.Written.Length > Frame.BytesMax || draft.Body.Length > options.MessageBytesMax)
        {
            throw new ClusterLogException(
                ErrorCode.RecordTooLarge,
                $"A message's body can have {options.MessageBytesMax} bytes, and its headers {Frame.BytesMax}.");
        }

        return message;
    }

    private async Task<bool> PublishAsync(VirtualHost host, Message message, CancellationToken cancellationToken)
    {
        using var state = new ConnectionState(options, budget, time)
        {
            User = host.Lease.User,
            MetadataSync = Task.FromResult(true),
        };
        await using var abort = cancellationToken.Register(
            () => state.Close(new(ReplyCode.ConnectionForced, "the request has ended")));
        await using var writer = new QueueWriter(host, options);
        var publisher = new Publisher(state, channel: 1, host, writer);
        publisher.Confirms.IsEnabled = true;
        publisher.Validate(message, replyQueue: null);
        try
        {
            await publisher.PublishAsync(new(message, IsMandatory: false, message.Body.Length));
            await publisher.Confirms.DrainAsync().WaitAsync(cancellationToken);
            return publisher.Confirms.Failure is { } failure ? throw failure : publisher.WasRouted;
        }
        catch (ClusterLogException error)
        {
            // A publisher without a right on a bound queue must not learn its name.
            var reason = writer.Access.HasUsedGrant
                ? $"A bound queue did not store the message: {ErrorCodes.Describe(error.Code)}."
                : host.Explain(AmqpException.From(error), error).Message;
            throw new ClusterLogException(error.Code, reason);
        }
    }
}
