using System.Text;
using System.Threading.Channels;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clusters;

/// <summary>Short forms of RabbitMQ.Client's calls, with text bodies.</summary>
internal static class Rabbit
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    public static Dictionary<string, object?> Table(params (string, object?)[] fields) => fields.ToDictionary();

    public static string Text(object? bytes) => Encoding.UTF8.GetString(bytes is ReadOnlyMemory<byte> memory ? memory.Span : (byte[])bytes!);

    public static Task<QueueDeclareOk> DeclareAsync(this IChannel channel, string queue, params (string, object?)[] arguments) =>
        channel.QueueDeclareAsync(queue, true, false, false, Table(arguments));

    public static Task SendAsync(this IChannel channel, string key, string body, BasicProperties? properties = null, string exchange = "", bool mandatory = false) =>
        channel.BasicPublishAsync(exchange, key, mandatory, properties ?? new(), Encoding.UTF8.GetBytes(body)).AsTask().WaitAsync(Patience);

    /// <summary>Sends each character as a message.</summary>
    public static async Task FillAsync(this IChannel channel, string queue, string bodies)
    {
        foreach (var body in bodies)
        {
            await channel.SendAsync(queue, $"{body}");
        }
    }

    /// <summary>Gets all messages and joins their bodies.</summary>
    public static async Task<string> DrainAsync(this IChannel channel, string queue, bool autoAck = true) =>
        await channel.BasicGetAsync(queue, autoAck) is { } got ? Text(got.Body) + await channel.DrainAsync(queue, autoAck) : "";

    /// <summary>The consumer's tag is the queue's name. The reader completes when the consumer is cancelled.</summary>
    public static async Task<ChannelReader<Delivery>> ListenAsync(
        this IChannel channel,
        string queue,
        bool autoAck = false,
        bool exclusive = false,
        Dictionary<string, object?>? arguments = null)
    {
        var (inbox, consumer) = (Channel.CreateUnbounded<Delivery>(), new AsyncEventingBasicConsumer(channel));
        consumer.ReceivedAsync += (_, got) => inbox.Writer.WriteAsync(new(Text(got.Body), got.DeliveryTag, got.Redelivered, got.RoutingKey, got.BasicProperties)).AsTask();
        consumer.UnregisteredAsync += (_, _) => Task.FromResult(inbox.Writer.TryComplete());
        await channel.BasicConsumeAsync(queue, autoAck, queue, false, exclusive, arguments, consumer);
        return inbox.Reader;
    }

    public static Task<Delivery> NextAsync(this ChannelReader<Delivery> inbox) => inbox.ReadAsync().AsTask().WaitAsync(Patience);

    public static async Task FailsAsync(int code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAnyAsync<OperationInterruptedException>(call)).ShutdownReason!.ReplyCode);

    internal sealed record Delivery(string Body, ulong Tag, bool Redelivered, string Key, IReadOnlyBasicProperties Properties);
}
