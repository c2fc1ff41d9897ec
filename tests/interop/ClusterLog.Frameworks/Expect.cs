using System.Diagnostics;
using System.Text;
using System.Threading.Channels;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Frameworks;

/// <summary>The checks that all applications share.</summary>
internal static class Expect
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    public static void Equal<T>(T expected, T found, string what)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
        {
            throw new InvalidOperationException($"{what}: expected {expected}, found {found}.");
        }
    }

    public static async Task NextAsync(this Channel<string> events, string expected) =>
        Equal(expected, await events.Reader.ReadAsync().AsTask().WaitAsync(Patience), "The next event");

    /// <summary>Fails if an action takes less than <see cref="Delay"/>, apart from the rounding of due times.</summary>
    public static async Task DelayedAsync(string what, Func<Task> action)
    {
        var watch = Stopwatch.StartNew();
        await action();
        Equal(true, watch.Elapsed > Delay * 0.9, $"{what} waited for its delay ({watch.Elapsed})");
    }

    /// <summary>Waits for a message with some text in a queue, which the framework may not have declared yet.</summary>
    public static async Task InQueueAsync(Uri broker, string queue, string text)
    {
        using var patience = new CancellationTokenSource(Patience);
        await using var connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        BasicGetResult? got;
        while ((got = await TryGetAsync(connection, queue)) is null)
        {
            await Task.Delay(100, patience.Token);
        }

        var body = Encoding.UTF8.GetString(got.Body.Span);
        Equal(true, body.Contains(text, StringComparison.Ordinal), $"'{queue}' has '{text}' in {body}");
    }

    private static async Task<BasicGetResult?> TryGetAsync(IConnection connection, string queue)
    {
        await using var channel = await connection.CreateChannelAsync();
        try
        {
            return await channel.BasicGetAsync(queue, autoAck: true);
        }
        catch (OperationInterruptedException error) when (error.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            return null;
        }
    }
}
