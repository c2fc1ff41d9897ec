using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>One invocation: the host and the global options.</summary>
internal sealed class CommandContext
{
    /// <summary>
    /// How long brokers may refuse before the command gives up: long enough for one that is just starting, and short
    /// enough for someone who has mistyped the address.
    /// </summary>
    private static readonly TimeSpan FirstContactMax = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookupMax = TimeSpan.FromSeconds(5);

    private readonly CliHost _host;
    private readonly ClusterLogClientOptions _clientOptions;

    /// <summary>Takes the global options out of the parsed command line.</summary>
    public CommandContext(CliHost host, ParseResult parse)
    {
        _host = host;
        Format = parse.GetValue(GlobalOptions.Output);
        _clientOptions = host.ClientOptions ?? ReadClientOptions(host, parse);
        (Names.IsVerbatim, Names.IsJson) = (NamesNoQueues(parse.CommandResult), Format == OutputFormat.Json);
        // Tables and warnings are written synchronously; the names of queues are read once, for at most 5 s.
#pragma warning disable RS0030
        Names.Recorded = new(() => Task.Run(ListNamesAsync).GetAwaiter().GetResult());
#pragma warning restore RS0030
    }

    /// <summary>Translates between given and stored queue names.</summary>
    public NameDisplay Names => Console.Palette.Names;

    /// <summary>The three standard streams.</summary>
    public CliConsole Console => _host.Console;

    /// <summary>How to write results.</summary>
    public OutputFormat Format { get; }

    /// <summary>The connection that options, variables and the profile resolve to.</summary>
    public ClusterLogClientOptions ClientOptions => _clientOptions;

    /// <summary>The clock.</summary>
    public TimeProvider Time => _host.Time;

    /// <summary>Seed of generated payloads.</summary>
    public int RandomSeed => _host.RandomSeed;

    /// <summary>Writes a warning to standard error, over the progress line if there is one.</summary>
    public void Warn(string message) =>
        Console.Error.WriteLine($"{(Console.IsErrorTerminal ? "\r" : "")}warning: {PrintableText.Escape(message)}");

    /// <summary>Reads what only a warning needs. Empty if that fails or is slow, so the command succeeds.</summary>
    public async Task<IReadOnlyList<T>> TryLookUpAsync<T>(
        Func<CancellationToken, Task<IReadOnlyList<T>>> read, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LookupMax, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await read(either.Token);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>A connection to the cluster, which opens with its first call.</summary>
    public ICluster Connect() => _host.Connect(_clientOptions);

    /// <summary>A client for libraries that need the real one. The caller disposes it.</summary>
    public ClusterLogClient CreateClient() => new(_clientOptions);

    // A tenant can own a virtual host. The names of its users and groups then look like stored names of queues.
    private static bool NamesNoQueues(CommandResult command) =>
        ((command.Parent as CommandResult)?.Command.Name, command.Command.Name)
            is ("user" or "role" or "quota" or "access-key" or "tenant" or "schema", _)
            or ("group" or "transaction", "list");

    private static ClusterLogClientOptions ReadClientOptions(CliHost host, ParseResult parse)
    {
        var variable = new ProfileStore(host.Variable).Select(parse);
        var defaults = new ClusterLogClientOptions();
        var timeout = parse.GetValue(GlobalOptions.Timeout) ?? defaults.RequestTimeout;
        return new ClusterLogClientOptions
        {
            Bootstrap = GlobalOptions.BootstrapOf(parse, variable),
            Tls = TlsFlags.Read(parse, variable),
            Credentials = LoginFlags.Read(parse, variable),
            ClientName = "clusterlog-cli",
            RequestTimeout = timeout,
            ConnectTimeout = timeout < defaults.ConnectTimeout ? timeout : defaults.ConnectTimeout,
            FirstContactTimeout = timeout < FirstContactMax ? timeout : FirstContactMax,
            TimeProvider = host.Time,
            LoggerFactory = parse.GetValue(GlobalOptions.Verbose)
                ? new VerboseLoggerFactory(host.Console.Error, host.Time)
                : new OutageLoggerFactory(host.Console.Error),
        };
    }

    private async Task<IReadOnlyDictionary<string, QueueName>> ListNamesAsync()
    {
        try
        {
            using var timeout = new CancellationTokenSource(LookupMax, Time);

            // Without a logger: the log line that waits for these names holds the lock of standard error.
            await using var client = new ClusterLogClient(new ClusterLogClientOptions
            {
                Bootstrap = _clientOptions.Bootstrap,
                Tls = _clientOptions.Tls,
                Credentials = _clientOptions.Credentials,
                ClientName = _clientOptions.ClientName,
                FirstContactTimeout = _clientOptions.FirstContactTimeout,
                TimeProvider = Time,
            });
            return await client.Admin.Queues.ListNamesAsync(timeout.Token);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
        {
            // The output matters more than its names, and stored names work as input.
            return new Dictionary<string, QueueName>();
        }
    }
}
