using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Diagnosis;

/// <summary>`doctor` and `support-bundle` against real brokers.</summary>
[Trait("Category", "Sweep")]
public sealed class DoctorCommandTests : IAsyncLifetime
{
    private const int TimeoutMs = 300_000;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("doctor");
    private TestCluster _cluster = null!;
    private string _login = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string PasswordFile => Path.Combine(_folder.FullName, "password");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Doctor_PausedQueueThenDeadLetter_PrintsTheCommandsThatMendThem()
    {
        _cluster = await TestCluster.StartAsync(new() { Topics = ["jobs"] }, Token);
        await using var client = _cluster.CreateClient();
        await RunAsync("subscription create mail --topic jobs");
        await RunAsync("queue pause mail");
        await ProduceAsync(client);

        await MendAsync(await UntilFoundAsync("queue-paused"));
        await using var worker = client.OpenWorker("mail");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "bad", Token);

        await MendAsync(await UntilFoundAsync("dead-letters"));
        await worker.AckAsync(await worker.ReceiveAsync(1, cancellationToken: Token), Token);
        await UntilHealthyAsync();
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Doctor_PausedGroupAndOpenTransaction_PrintsTheCommandsThatMendThem()
    {
        _cluster = await TestCluster.StartAsync(new() { Topics = ["jobs", "pay"] }, Token);
        await using var client = _cluster.CreateClient();
        await ProduceAsync(client);
        await RunAsync("consume jobs --group app --from earliest --max 1");
        await RunAsync("group pause app");
        await ProduceAsync(client);

        await MendAsync(await UntilFoundAsync("group-paused"));
        await UntilFoundAsync("group-unconsumed");
        await RunAsync("consume jobs --group app");

        await using var producer = client.CreateTransactionalProducer("billing");
        await using var open = await producer.BeginTransactionAsync(Token);
        await open.ProduceAsync(new("pay", "a"u8.ToArray()), Token);
        await MendAsync(await UntilFoundAsync("transaction-open"), " --yes");
        await UntilHealthyAsync();
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Doctor_BrokersStopOneByOne_AnswersEachTime()
    {
        _cluster = await TestCluster.StartAsync(new() { Brokers = 3 }, Token);
        await RunAsync("topic create safe --partitions 1 --replicas 3");
        await RunAsync("topic create lone --partitions 1 --replicas 1");
        await MendAsync(await UntilFoundAsync("single-replica"));
        await UntilHealthyAsync();

        await _cluster.KillBrokerAsync(3);
        Assert.Equal("3", (string?)(await UntilFoundAsync("broker-down"))["name"]);
        await UntilFoundAsync("partitions-under-replicated");

        await _cluster.KillBrokerAsync(2);
        await UntilFoundAsync("no-controller");
        await UntilFoundAsync("partitions-leaderless");

        await _cluster.KillBrokerAsync(1);
        var (output, _) = await ClusterCli.RunAsync(_cluster, "doctor", ExitCode.Critical, Token);
        Assert.StartsWith("CRITICAL No broker answers", output, StringComparison.Ordinal);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Doctor_CallerWithFewRights_SeesNeitherGroupsNorSettings()
    {
        await File.WriteAllTextAsync(PasswordFile, "a long enough password", Token);
        _cluster = await TestCluster.StartAsync(new() { Configure = Secure }, Token);
        LogIn("admin");
        await RunAsync($"user create ann --new-password-file {PasswordFile}");
        await RunAsync($"user create bob --new-password-file {PasswordFile}");
        await RunAsync("acl add ann --cluster --operation describe");
        await RunAsync("topic create jobs --partitions 1");
        await RunAsync($"produce jobs --file {PasswordFile}");
        await RunAsync("group reset hidden --topic jobs --to earliest --create");
        await UntilFoundAsync("group-unconsumed");
        await UntilFoundAsync("listener-open");

        LogIn("ann");
        string[] passing = ["not-checked", "not-ready", "catching-up"];
        var findings = await UntilAsync(found => !found.Select(Code).Intersect(passing).Any());
        Assert.Equal(["not-permitted"], findings.Select(Code).Distinct());
        var bundle = Path.Combine(_folder.FullName, "bundle.zip");
        await ClusterCli.RunAsync(_cluster, $"support-bundle --file {bundle}{_login}", ExitCode.Failed, Token);
        Assert.False(File.Exists(bundle));

        LogIn("bob");
        var (_, error) = await ClusterCli.RunAsync(_cluster, $"doctor --timeout 1m{_login}", ExitCode.Failed, Token);
        Assert.Contains("AccessDenied", error, StringComparison.Ordinal);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task SupportBundle_BrokerDown_HasTheOthersAndNamesWhatIsMissing()
    {
        _cluster = await TestCluster.StartAsync(
            new() { Brokers = 3, Configure = static options => options.ReadRecentLog = () => $"of {options.BrokerId}" },
            Token);
        await _cluster.KillBrokerAsync(3);
        var path = Path.Combine(_folder.FullName, "bundle.zip");
        var line = $"support-bundle --file {path} --timeout 20s";

        var (_, warnings) = await ClusterCli.RunAsync(_cluster, line, ExitCode.Success, Token);
        await ClusterCli.RunAsync(_cluster, line, ExitCode.Failed, Token);

        Assert.Contains("lacks broker-3/log.txt", warnings, StringComparison.Ordinal);
        await using var archive = await ZipFile.OpenReadAsync(path, Token);
        Assert.Equal("of 2", Read("broker-2/log.txt"));
        Assert.Contains("clusterlog_broker_groups", Read("broker-1/metrics.txt"), StringComparison.Ordinal);
        Assert.Contains("broker-down", Read("doctor.json"), StringComparison.Ordinal);
        Assert.False((bool)JsonNode.Parse(Read("status.json"))!["isHealthy"]!);
        Assert.StartsWith("broker-3/settings.txt", Read("missing.txt"), StringComparison.Ordinal);

        string Read(string name)
        {
            using var reader = new StreamReader(archive.GetEntry(name)!.Open());
            return reader.ReadToEnd();
        }
    }

    private static string? Code(JsonNode finding) => (string?)finding["code"];

    private static async Task ProduceAsync(ClusterLogClient client)
    {
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new("jobs", "a"u8.ToArray()), Token);
    }

    private void Secure(BrokerOptions options)
    {
        options.Authentication.Mode = AuthenticationMode.Required;
        options.Authentication.AdminPasswordFile = PasswordFile;
        options.Authorization.Mode = AuthorizationMode.Enforce;
        options.ListOpenListeners = static () => ["0.0.0.0:9400 lacks Tls.ClientMode=required"];
    }

    private void LogIn(string user) => _login = $" --user {user} --password-file {PasswordFile}";

    private async Task RunAsync(string line) =>
        await ClusterCli.RunAsync(_cluster, line + _login, ExitCode.Success, Token);

    private Task MendAsync(JsonNode finding, string options = "") =>
        RunAsync(((string)finding["command"]!)["clusterlog ".Length..] + options);

    private async Task UntilHealthyAsync() => await UntilAsync(static findings => findings.Count == 0);

    private async Task<JsonNode> UntilFoundAsync(string code)
    {
        var findings = await UntilAsync(found => found.Exists(finding => Code(finding) == code));
        return findings.First(finding => Code(finding) == code);
    }

    /// <summary>Repeats `doctor` until its findings fit, and checks each exit code against them.</summary>
    private async Task<List<JsonNode>> UntilAsync(Func<List<JsonNode>, bool> fits)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            using var output = new MemoryStream();
            var console = new CliConsole { Input = Stream.Null, Output = output, Error = TextWriter.Null };
            var host = new CliHost { Console = console };
            var line = $"doctor -o json --stalled-after 1ms -b {_cluster.Bootstrap[0]}{_login}";
            var exitCode = await new CommandLine(host).RunAsync(line.Split(' '), Token);
            Assert.NotEqual(ExitCode.Failed, exitCode);
            var report = JsonNode.Parse(Encoding.UTF8.GetString(output.ToArray()))!;
            var findings = report["findings"]!.AsArray().OfType<JsonNode>().ToList();
            var worst = (string?)findings.FirstOrDefault()?["severity"];
            Assert.Equal(worst switch { "critical" => 4, "warning" => 3, _ => 0 }, exitCode);
            if (fits(findings))
            {
                return findings;
            }

            TestContext.Current.TestOutputHelper!.WriteLine(string.Join(' ', findings.Select(Code)));
            await poll.WaitForNextTickAsync(Token);
        }
    }
}
