using System.Text.Json.Nodes;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Management;

/// <summary>Publishes and gets messages.</summary>
internal static class MessageResource
{
    /// <summary>A request for more messages gets this many.</summary>
    public const int GetCountMax = 1_000;

    /// <summary>A request gets no further message once it has this many bytes.</summary>
    public const int GetBytesMax = 16 << 20;

    /// <summary>Answers when every copy is committed.</summary>
    public static async Task<ManagementReply> PublishAsync(ManagementCall call)
    {
        var message = MessageJson.Read(ExchangeResource.NameOf(call, "exchange")!, call.Body);
        await using var channel = new LocalChannel(call);
        await channel.CallAsync(Method.ConfirmSelect, static fields => fields.Bit(false));
        var (answer, _) = await channel.CallAsync(
            Method.BasicPublish,
            fields => fields.Short(0).Text(message.Exchange).Text(message.RoutingKey).Bit(true),
            message);
        return answer == Method.BasicNack
            ? throw ManagementException.BadRequest("Unable to publish message. Check queue limits.")
            : ManagementReply.Json(new JsonObject { ["routed"] = answer != Method.BasicReturn });
    }

    /// <summary>Removes the messages only after the reply is sent, so a failure before that loses none.</summary>
    public static async Task<ManagementReply> GetAsync(ManagementCall call)
    {
        var (body, queue) = (call.Body, call.FindName("queue")!);
        var (settle, requeues) = body.RequiredText("ackmode") switch
        {
            "ack_requeue_false" => (Method.BasicAck, false),
            "reject_requeue_false" => (Method.BasicReject, false),
            "ack_requeue_true" => (Method.BasicNack, true),
            "reject_requeue_true" => (Method.BasicReject, true),
            _ => throw JsonBody.Invalid(
                "ackmode", "ack_requeue_true, ack_requeue_false, reject_requeue_true or reject_requeue_false"),
        };
        var count = Math.Min(NotNegative(body, "count") ?? throw JsonBody.Missing("count"), GetCountMax);
        var truncate = NotNegative(body, "truncate") ?? long.MaxValue;
        var prefersText = body.RequiredText("encoding") switch
        {
            "auto" => true,
            "base64" => false,
            _ => throw JsonBody.Invalid("encoding", "auto or base64"),
        };

        await using var channel = new LocalChannel(call);
        await channel.CallAsync(Method.TxSelect);
        var messages = new FetchedMessages(prefersText, truncate);
        List<long> tags;
        ManagementReply reply;
        try
        {
            tags = await FetchAsync(call, channel, queue, count, messages);
            var replyBytes = messages.Encode().Sum(static piece => (long)piece.Length);
            reply = ManagementReply.Streamed(messages.Encode(), replyBytes);

            // Requeued messages go back before the reply, so that the client's next request finds them.
            if (!requeues && !await channel.KeepOpenDuringAsync(() => call.TrySendAsync(reply)))
            {
                channel.ReturnUnacked();
                return ManagementReply.AlreadySent;
            }
        }
        catch
        {
            // Closing the channel would count against the queue's delivery limit, which can drop a message.
            channel.ReturnUnacked();
            throw;
        }

        // In a nack, the requeue bit follows the one for multiple deliveries.
        var bits = (byte)(!requeues ? 0 : settle == Method.BasicNack ? 2 : 1);
        foreach (var tag in tags)
        {
            await channel.SendAsync(settle, writer => writer.LongLong(tag).Octet(bits));
        }

        await channel.CallAsync(Method.TxCommit);
        return requeues ? reply : ManagementReply.AlreadySent;
    }

    /// <summary>Adds the queue's first messages, counts their memory, and returns their delivery tags.</summary>
    private static async Task<List<long>> FetchAsync(
        ManagementCall call, LocalChannel channel, string queue, long count, FetchedMessages messages)
    {
        List<long> tags = [];
        for (var bytes = 0; tags.Count < count && bytes < GetBytesMax;)
        {
            var (answer, fields) =
                await channel.CallAsync(Method.BasicGet, writer => writer.Short(0).Text(queue).Bit(false));
            if (answer != Method.BasicGetOk)
            {
                break;
            }

            tags.Add(fields.LongLong());
            var isRedelivered = fields.Bit();
            var message = new Message(fields.Text(), fields.Text());
            bytes += await channel.ReadContentAsync(message, call.Reserve);
            messages.Add(message, isRedelivered, fields.Long());
        }

        return tags;
    }

    private static long? NotNegative(JsonBody body, string name) =>
        body.Integer(name) is var value && value < 0 ? throw JsonBody.Invalid(name, "at least 0") : value;
}
