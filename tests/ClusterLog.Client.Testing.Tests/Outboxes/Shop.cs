using System.Text;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

/// <summary>
/// A SQLite database and the application instances that share it. They use pooled contexts that retry.
/// </summary>
internal sealed class Shop : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("outbox-");
    private readonly List<IHost> _hosts = [];
    private readonly TestCluster _cluster;

    public Shop(TestCluster cluster, Credentials? credentials = null)
    {
        _cluster = cluster;
        Client = cluster.CreateClient(options => options.Credentials = credentials ?? options.Credentials);
        using var context = Open();
        context.Database.EnsureCreated();
    }

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Polls quickly, and never retries or takes over by itself.</summary>
    public static OutboxOptions Options { get; } = new()
    {
        PollInterval = TimeSpan.FromMilliseconds(10),
        LeaseDuration = TimeSpan.FromDays(1),
        RetryInterval = TimeSpan.FromDays(1),
    };

    public ClusterLogClient Client { get; }

    /// <summary>A name for the test's topic.</summary>
    public string Topic { get; } = $"t{Guid.NewGuid():N}";

    public RecordingLoggers Logs { get; } = new();

    public static string Text(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value.GetValueOrDefault().Span);

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!await condition())
        {
            await Task.Delay(5, timeout.Token);
        }
    }

    public Task CreateTopicAsync(int partitions = 1, params (string Name, string Value)[] config) =>
        Client.Admin.CreateTopicAsync(
            Topic, new CreateTopicOptions { Partitions = partitions, Config = config.ToDictionary() }, Token);

    /// <summary>A context outside any container, without a retrying strategy.</summary>
    public ShopContext Open(Faults? faults = null) => new(new DbContextOptionsBuilder<ShopContext>()
        .UseSqlite(ConnectionString).UseClusterLogOutbox().AddInterceptors(faults ?? new()).Options);

    public Task<IHost> StartRelayAsync(OutboxOptions? options = null, Faults? faults = null) =>
        StartAsync((_, clusterLog) => clusterLog.AddOutbox<ShopContext>(options ?? Options), faults);

    public async Task<IHost> StartAsync(Action<IServiceCollection, ClusterLogBuilder> configure, Faults? faults = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"ClusterLog:Bootstrap={string.Join(',', _cluster.Bootstrap)}"]);
        builder.Services.AddSingleton<ILoggerFactory>(Logs).AddSingleton(this);
        builder.Services.AddHealthChecks().AddClusterLogOutbox<ShopContext>();
        builder.Services.AddDbContextPool<ShopContext>(options => options
            .UseSqlite(ConnectionString, sqlite => sqlite.ExecutionStrategy(static one => new RetryingStrategy(one)))
            .ConfigureWarnings(static warnings => warnings.Throw(CoreEventId.RowLimitingOperationWithoutOrderByWarning))
            .AddInterceptors(faults ?? new()));
        configure(builder.Services, builder.AddClusterLog());
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(Token);
        return host;
    }

    /// <summary>Commits one record for each value. Its key is the value's first character.</summary>
    public async Task CommitAsync(params string[] values)
    {
        await using var context = Open();
        foreach (var value in values)
        {
            context.Outbox().Add(Topic, value[..1], value);
        }

        await context.SaveChangesAsync(Token);
    }

    public async Task WaitForStatusAsync(long pending, long failed = 0)
    {
        await using var context = Open();
        await UntilAsync(async () =>
            await context.Outbox().GetStatusAsync(Token) is var status
            && (status.Pending, status.Failed) == (pending, failed));
    }

    public Task WaitForLogAsync(string text, int count = 1) => UntilAsync(() =>
        Task.FromResult(Logs.Messages.Count(message => message.Contains(text, StringComparison.Ordinal)) >= count));

    public async Task<List<ConsumedRecord>> ReadAsync(string? topic = null) =>
        await Client.ConsumeAsync(new ConsumeOptions { Topic = topic ?? Topic, UntilEnd = true }, Token)
            .ToListAsync(Token);

    /// <summary>Waits until the outbox is empty, and reads the topic's values.</summary>
    public async Task<string[]> DrainAsync()
    {
        await WaitForStatusAsync(0);
        return [.. (await ReadAsync()).Select(Text)];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync(CancellationToken.None);
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        await Client.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private string ConnectionString => $"Data Source={Path.Combine(_folder.FullName, "shop.db")};Pooling=false";
}
