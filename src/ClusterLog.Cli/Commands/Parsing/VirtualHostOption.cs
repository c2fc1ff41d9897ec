using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Commands;

/// <summary>`--vhost`, and the parser that turns a queue's given name into its stored name.</summary>
internal static class VirtualHostOption
{
    private const string Name = "--vhost";

    public static Option<string?> Create(string description = "AMQP virtual host of the named queues. Default: /") =>
        Options.Text(Name, "VHOST", description);

    /// <summary>Gives the option to each command that takes a queue's name.</summary>
    public static void AddTo(Command command)
    {
        if (command.Arguments.OfType<NameArgument>().Any() || command.Options.OfType<NameOption>().Any())
        {
            command.Options.Add(Create());
        }

        foreach (var subcommand in command.Subcommands)
        {
            AddTo(subcommand);
        }
    }

    /// <summary>The value; null if the option was not given.</summary>
    public static string? Of(CommandResult command) => command.Children.OfType<OptionResult>()
        .FirstOrDefault(static one => one.Option.Name == Name)?.Tokens is [var token] ? token.Value : null;

    /// <summary>Resolves names in the command's virtual host. A name that cannot exist is a usage error.</summary>
    public static T? Resolve<T>(CliHost host, ArgumentResult result, Func<NameTranslator, string?, T> resolve)
    {
        try
        {
            var command = result.Parent as CommandResult ?? (CommandResult)result.Parent!.Parent!;
            return resolve(host.Console.Palette.Names.Translator, Of(command));
        }
        catch (ArgumentException error)
        {
            result.AddError(error.Message);
            return default;
        }
    }

    /// <summary>An argument that takes a given or stored name, and whose value is the stored name.</summary>
    internal sealed class NameArgument : Argument<string>
    {
        public NameArgument(CliHost host, string name, string description)
            : base(name)
        {
            (Description, HelpName) = (description, name);
            CustomParser = result => result.Tokens is [var token]
                ? Resolve(host, result, (names, virtualHost) => names.Resolve(token.Value, virtualHost))
                : null;
        }

        /// <summary>Whether <see cref="GivenNameCheck"/> looks the name up.</summary>
        public bool MustExist { get; init; } = true;
    }

    /// <summary>The same as an option.</summary>
    internal sealed class NameOption : Option<string>
    {
        public NameOption(CliHost host, bool takesPatterns, string name, params string[] aliases)
            : base(name, aliases)
        {
            CustomParser = result => Resolve(host, result, (names, virtualHost) => takesPatterns
                ? names.ResolveTopics(result.Tokens[0].Value, virtualHost)
                : names.Resolve(result.Tokens[0].Value, virtualHost));
        }

        /// <inheritdoc cref="NameArgument.MustExist"/>
        public bool MustExist { get; init; } = true;
    }
}
