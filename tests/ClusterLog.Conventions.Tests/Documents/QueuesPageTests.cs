using System.Text.RegularExpressions;
using ClusterLog.Client;
using ClusterLog.Client.Testing;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>
/// The snippets of the queue guides do their work with a real broker. Several of them work until they are interrupted: each of these gets a
/// task, and is interrupted when its subscription has nothing left.
/// </summary>
[Trait("Category", "Sweep")]
public partial class QueuesPageTests
{
    // The record that the page traces.
    private const int Traced = 4711;

    private static readonly ProducerRecord Mail = new("mails", "Hello"u8.ToArray()) { Partition = 0 };

    /// <summary>The pages whose snippets form one program, in execution order.</summary>
    internal static IReadOnlyList<string> Pages { get; } =
    [
        "docs/guides/queues/workers.md",
        "docs/guides/queues/subscriptions.md",
        "docs/guides/message-ids.md",
        "docs/guides/queues/backpressure.md",
        "docs/guides/queues/dead-letters.md",
        "docs/guides/queues/inspecting.md",
        "docs/guides/queues/manual-acks.md",
    ];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Program_WithWorkForEachWorker_DoesItAndTellsOfIt()
    {
        var options = new TestClusterOptions { Topics = ["mails", "uploads", "orders", "orders.eu", "payments"] };
        await using var cluster = await TestCluster.StartAsync(options, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await MakeDeadLetterAsync(client, producer);

        var program = new RunningProgram([.. Pages.SelectMany(DocumentProgram.Read).SelectMany(Announced)], cluster.Bootstrap[0]);
        var printed = new List<string>();
        await foreach (var line in program.ReadLinesAsync())
        {
            printed.Add(line);
            if (line.Split(' ') is [">", var call, var subscription])
            {
                await producer.ProduceAsync(subscription == "audit" ? new ProducerRecord("orders.eu") : Mail, Cancelled);
                await WaitUntilAsync(async () => program.HasEnded || await IsDoneAsync(client, subscription));
                program.Interrupt();
                if (call == nameof(client.OpenWorker))
                {
                    // This one looks at its token only when a receive is over.
                    await producer.ProduceAsync(Mail, Cancelled);
                }
            }
        }

        string[] expected =
        [
            "> WorkAsync send-mails", "> WorkAsync send-mails", "> WorkAsync audit", "orders.eu has got a record.",
            "It is new, at offset 0.", "4711: no such address", "1 mails are sent again.", "Completed: 0 of 0",
            "mails/0 4711: handed out 0 times", "mails/0 4712: handed out 0 times", "mails/0 4713: handed out 0 times",
        ];
        Assert.Equal(expected, printed.Take(expected.Length));
        Assert.Contains(printed, static line => line.Contains(": Rejected ", StringComparison.Ordinal));
        Assert.Equal("> OpenWorker send-mails", printed[^1]);
    }

    /// <summary>A snippet with a worker says so first, and leaves a token that is not cancelled for the next.</summary>
    private static string[] Announced(string snippet) => WorkerCall().Match(snippet) is { Success: true } call
        ?
        [
            $"""Console.WriteLine("> {call.Groups[1]} {call.Groups[2]}");""",
            snippet.Replace("using var stopping", "var stopping", StringComparison.Ordinal),
            "stopping = new();",
        ]
        : [snippet];

    /// <summary>The traced record is dead, and those before it are too old for the page's seek.</summary>
    private static async Task MakeDeadLetterAsync(ClusterLogClient client, Producer producer)
    {
        var old = Mail with { Timestamp = TimeProvider.System.GetUtcNow().AddDays(-1) };
        await Task.WhenAll(Enumerable.Range(0, Traced).Select(_ => producer.ProduceAsync(old, Cancelled)));
        var fromNow = new SubscriptionOptions { From = StartPosition.Latest };
        await client.Admin.CreateSubscriptionAsync("send-mails", "mails", fromNow, Cancelled);
        await producer.ProduceAsync(Mail, Cancelled);
        await using var worker = client.OpenWorker("send-mails");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), "no such address", Cancelled);
        await WaitUntilAsync(async () => (await client.Admin.ListDeadLettersAsync(Cancelled)).Any(static letters => letters.Count > 0));
    }

    // A snippet may have yet to create its subscription.
    private static async Task<bool> IsDoneAsync(ClusterLogClient client, string subscription) =>
        (await client.Admin.ListSubscriptionsAsync(cancellationToken: Cancelled)).Any(one => one.Name == subscription)
        && (await client.Admin.DescribeSubscriptionAsync(subscription, Cancelled)).Partitions
            .All(static one => one.HighWatermark.Value > 0 && one.LowWatermark == one.HighWatermark);

    private static async Task WaitUntilAsync(Func<Task<bool>> condition)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        while (!await condition())
        {
            await Task.Delay(20, limit.Token);
        }
    }

    [GeneratedRegex("(WorkAsync|OpenWorker)\\(\"([^\"]+)\"")]
    private static partial Regex WorkerCall();
}
