using System.Runtime.CompilerServices;
using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>A queue with its own client. Settings are written as <c>name=value name=value</c>.</summary>
internal sealed class TestQueue(ClusterLogClient client, string name) : IAsyncDisposable
{
    private static int _created;

    public static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public string Name => name;

    public Admin Admin => client.Admin;

    public Worker Worker => field ??= client.OpenWorker(name);

    private Producer Producer => field ??= client.CreateProducer();

    public static async Task<TestQueue> CreateAsync(TestCluster cluster, string settings = "")
    {
        var queue = new TestQueue(cluster.CreateClient(), $"queue{Interlocked.Increment(ref _created)}");
        await queue.Admin.Queues.CreateAsync(queue.Name, new() { Settings = Parse(settings) }, Cancelled);
        return queue;
    }

    public static Dictionary<string, string> Parse(string settings) =>
        settings.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static one => one.Split('=', 2)).ToDictionary(static one => one[0], static one => one[1]);

    public static string Values(IEnumerable<LeasedRecord> records) => string.Join(' ', records.Select(static one => Encoding.UTF8.GetString(one.Record.Value!.Value.Span)));

    public static async Task UntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        for (var tries = 0; !await condition(); tries++)
        {
            Assert.True(tries < 2_000, text);
            await Task.Delay(20, Cancelled);
        }
    }

    public ProducerRecord Record(string value) => new(name, Encoding.UTF8.GetBytes(value));

    public ProducerRecord Expired(string value) => Record(value) with { ExpireAfter = TimeSpan.Zero };

    public Task ProduceAsync(params ProducerRecord[] records) => Task.WhenAll(records.Select(record => Producer.ProduceAsync(record, Cancelled)));

    public Task ProduceAsync(string values) => ProduceAsync([.. values.Split(' ').Select(Record)]);

    public Task<IReadOnlyList<LeasedRecord>> PollAsync(int recordsMax = 100) => Worker.ReceiveAsync(recordsMax, TimeSpan.Zero, Cancelled);

    public async Task<List<LeasedRecord>> AwaitAsync(int count)
    {
        List<LeasedRecord> records = [];
        await UntilAsync(async () =>
        {
            records.AddRange(await PollAsync());
            return records.Count >= count;
        });
        return records;
    }

    public Task<QueueDepth> CountAsync() => Admin.Queues.CountAsync(name, Cancelled);

    public async Task<bool> IsGoneAsync() => (await Admin.ListTopicsAsync(Cancelled)).All(topic => topic.Name != name);

    public ValueTask DisposeAsync() => client.DisposeAsync();
}
