using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using ClusterLog.Cli.Commands;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Commands.Bench;
using ClusterLog.Cli.Commands.Links;
using ClusterLog.Cli.Commands.Routes;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;
using HelpAction = ClusterLog.Cli.Commands.HelpAction;

namespace ClusterLog.Cli;

/// <summary>
/// From arguments to an exit code. Everything a command throws becomes one line on standard error here.
/// </summary>
internal sealed class CommandLine
{
    /// <summary>What the program is called in its own texts.</summary>
    public const string ProgramName = "clusterlog";

    private static readonly (string Task, (string Name, Func<CliHost, Command> Create)[] Commands)[] Tasks =
    [
        ("Topics and records",
        [
            ("topic", TopicCommand.Create),
            ("produce", ProduceCommand.Create),
            ("consume", ConsumeCommand.Create),
            ("get", GetCommand.Create),
            ("record", RecordCommand.Create),
            ("schema", SchemaCommand.Create),
            ("group", GroupCommand.Create),
            ("transaction", TransactionCommand.Create),
            ("why", WhyCommand.Create),
        ]),
        ("Queues and routing",
        [
            ("queue", QueueCommand.Create),
            ("subscription", SubscriptionCommand.Create),
            ("dlq", DeadLetterCommand.Create),
            ("snapshot", SnapshotCommand.Create),
            ("push", PushCommand.Create),
            ("exchange", ExchangeCommand.Create),
            ("binding", BindingCommand.Create),
            ("sns", SnsCommand.Create),
            ("kinesis", KinesisCommand.Create),
            ("channel", ChannelCommand.Create),
        ]),
        ("Definitions",
        [
            ("apply", ApplyCommand.Create),
            ("export", ExportCommand.Create),
            ("catalog", CatalogCommand.Create),
        ]),
        ("Running a cluster",
        [
            ("doctor", DoctorCommand.Create),
            ("cluster", ClusterCommand.Create),
            ("broker", BrokerCommand.Create),
            ("partition", PartitionCommand.Create),
            ("rebalance", RebalanceCommand.Create),
            ("connection", ConnectionCommand.Create),
            ("backup", BackupCommand.Create),
            ("link", LinkCommand.Create),
            ("bench", BenchCommand.Create),
            ("support-bundle", SupportBundleCommand.Create),
        ]),
        ("Security",
        [
            ("user", UserCommand.Create),
            ("access-key", AccessKeyCommand.Create),
            ("role", RoleCommand.Create),
            ("acl", AclCommand.Create),
            ("quota", QuotaCommand.Create),
            ("tenant", TenantCommand.Create),
            ("encryption", EncryptionCommand.Create),
            ("audit", AuditCommand.Create),
        ]),
        ("This program",
        [
            ("profile", ProfileCommand.Create),
            ("completion", CompletionCommand.Create),
            ("help", HelpCommand.Create),
        ]),
    ];

    private readonly CliHost _host;

    /// <summary>Commands are built when arguments are parsed.</summary>
    public CommandLine(CliHost host) => _host = host with { Console = host.Console.WithNames() };

    /// <summary>Parses the arguments; errors are in the result.</summary>
    public ParseResult Parse(IReadOnlyList<string> arguments)
    {
        // The library reads "@name" as a file of arguments. Without such a file it is a value: a key, or a Unix time.
        var hasResponseFile = arguments.Any(word => word.StartsWith('@') && Path.Exists(word[1..]));
        return CreateRoot(arguments is [var first, ..] ? first : null)
            .Parse(arguments, hasResponseFile ? null : new ParserConfiguration { ResponseFileTokenReplacer = null });
    }

    /// <summary>Runs what the arguments ask for.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        if (arguments is [CompletionRequest.Directive, ..])
        {
            return await CompleteAsync([.. arguments.Skip(1)]);
        }

        var parse = Parse(arguments);
        var isVerbose = parse.GetResult(GlobalOptions.Verbose) is { Implicit: false };
        try
        {
            if (parse.Action is not HelpAction && MisplacedOptions.Find(parse, arguments) is { } misplaced)
            {
                throw new UsageException(misplaced);
            }

            return parse.Action is ParseErrorAction
                ? await RefuseAsync(parse, arguments, cancellationToken)
                : await InvokeAsync(parse, cancellationToken);
        }
        catch (Exception e) when (!isVerbose || e is UsageException or IOException or OperationCanceledException)
        {
            return await ReportAsync(e, cancellationToken);
        }
        catch (Exception e)
        {
            var exitCode = await ReportAsync(e, cancellationToken);
            await _host.Console.Error.WriteAsync(PrintableText.EscapeIndented(e.ToString()));
            return exitCode;
        }
    }

    private async Task<int> CompleteAsync(string[] words)
    {
        _host.ShellQuotesNames = true;
        var answer = CompletionRequest.Answer(CreateRoot(words.FirstOrDefault()), words);

        // Queues are offered under their stored names.
        _host.Console.Palette.Names.IsVerbatim = true;
        await _host.Console.WriteAsync(answer, CancellationToken.None);
        return ExitCode.Success;
    }

    /// <summary>Builds only the command that the first argument names, if it names one. That shortens the start.</summary>
    private RootCommand CreateRoot(string? first)
    {
        var root = new RootCommand("Manage a ClusterLog cluster, produce and consume records, and run benchmarks.");
        var isNamed = first != HelpCommand.Name && Tasks.Any(task => task.Commands.Any(one => one.Name == first));
        foreach (var (task, commands) in Tasks)
        {
            foreach (var (_, create) in commands.Where(one => !isNamed || one.Name == first))
            {
                var command = (CliCommand)create(_host);
                command.Section = task;
                root.Subcommands.Add(command);
            }
        }

        VirtualHostOption.AddTo(root);
        GlobalOptions.All.ToList().ForEach(root.Options.Add);
        var libraryHelp = root.Options.OfType<HelpOption>().Single();
        root.Options.Remove(libraryHelp);
        root.Options.Add(new HelpOption("--help", "-h")
        {
            Description = "Show this help",
            Action = new HelpAction(_host),
            Recursive = true,
        });
        root.Options.OfType<VersionOption>().Single().Description = "Show the version";
        return root;
    }

    private async Task<int> InvokeAsync(ParseResult parse, CancellationToken cancellationToken)
    {
        await GivenNameCheck.RunAsync(_host, parse, cancellationToken);
        var output = new StringWriter();
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,

            // Signals are ours: a command may need longer than the library allows to flush what is in flight.
            ProcessTerminationTimeout = null,
            Output = output,
            Error = _host.Console.Error,
        };
        var exitCode = await parse.InvokeAsync(configuration, cancellationToken);

        // Help, version and suggestions are written by the library, into a text; commands write to the console
        // themselves.
        if (output.GetStringBuilder() is { Length: > 0 } text)
        {
            // Suggestions stay stored names: a shell would split and expand given names.
            _host.Console.Palette.Names.IsVerbatim = true;
            await _host.Console.WriteAsync(text.ToString(), CancellationToken.None);
        }

        return exitCode;
    }

    /// <summary>The program alone shows its help; a line that cannot be understood gets its reasons, shortly.</summary>
    private async Task<int> RefuseAsync(
        ParseResult parse, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var console = _host.Console;
        var command = parse.CommandResult.Command;
        if (arguments.Count == 0)
        {
            await console.WriteAsync(HelpText.Write(command, console.Palette, console.Width), cancellationToken);
            return ExitCode.Success;
        }

        foreach (var message in UsageErrors.Of(parse))
        {
            await console.Error.WriteLineAsync(
                ErrorText.Line(new ErrorReport(null, message, null), console.ErrorPalette));
        }

        var path = HelpText.Usage(command).Split(" COMMAND")[0].Split(" [")[0];
        await console.Error.WriteLineAsync($"usage: {HelpText.Usage(command)}");
        await console.Error.WriteLineAsync($"See `{UsageErrors.HelpLine(path)}`.");
        return ExitCode.Usage;
    }

    private async Task<int> ReportAsync(Exception exception, CancellationToken cancellationToken)
    {
        switch (exception)
        {
            case IOException e when BrokenPipe.Caused(e):
                // The reader of our output has what it wanted.
                return ExitCode.Success;
            case OperationCanceledException when cancellationToken.IsCancellationRequested:
                return ExitCode.Interrupted;
        }

        var report = exception switch
        {
            ClusterLogException e => ErrorReport.Of(e),
            UsageException e => new ErrorReport(null, e.Message, null),
            LineTooLongException e => new ErrorReport("LineTooLong", e.Message, null),
            InvalidDataException => new ErrorReport("InvalidInput", exception.Message, null),
            IOException or UnauthorizedAccessException => new ErrorReport("InputOutput", exception.Message, null),
            _ => new ErrorReport(
                "Internal", $"Unexpected error: {exception.Message}", "Run again with --verbose for a stack trace."),
        };
        await _host.Console.Error.WriteLineAsync(ErrorText.Line(report, _host.Console.ErrorPalette));
        return exception is UsageException ? ExitCode.Usage : ExitCode.Failed;
    }
}
