using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog profile`. Its commands do not connect to a cluster.</summary>
internal static class ProfileCommand
{
    public static Command Create(CliHost host)
    {
        var store = new ProfileStore(host.Variable);
        var save = new CliCommand(
            "save",
            "Save the connection options and variables in effect, replacing a profile of that name",
            new("Save a login", "clusterlog profile save prod -b b1:9400 --tls-ca ca.crt --user ann --password-file ann.pw"),
            new("Make it the default", "clusterlog profile save default --profile prod"));
        Bind(host, save, "Saved", (parse, name) => store.Save(name, new CommandContext(host, parse).ClientOptions));
        var delete = new CliCommand("delete", "Delete a profile", [new("Delete prod", "clusterlog profile delete prod")]) { Aliases = { "rm" } };
        var ifExists = Existence.IfExists("profile");
        delete.Add(ifExists);
        Bind(host, delete, "Deleted", (parse, name) => store.Delete(name, parse.GetValue(ifExists)));
        var list = new CliCommand("list", "List all profiles", [new("Print a table", "clusterlog profile list")]) { Aliases = { "ls" } };
        list.SetAction((parse, cancellationToken) => ListAsync(host, parse, store, cancellationToken));
        return new CliCommand("profile", "Manage named connection profiles", [new("List them", "clusterlog profile list")]) { save, list, delete };
    }

    private static void Bind(CliHost host, Command command, string verb, Func<ParseResult, string, string> change)
    {
        var argument = new Argument<string>("NAME") { Description = "Profile name" };
        command.Add(argument);
        command.SetAction((parse, cancellationToken) =>
        {
            var name = parse.GetRequiredValue(argument);
            var path = change(parse, name);
            return WriteAsync(host, parse, new ProfileFileJson(name, path), $"{verb} profile {name} ({PrintableText.Escape(path)}).\n", cancellationToken);
        });
    }

    private static Task<int> ListAsync(CliHost host, ParseResult parse, ProfileStore store, CancellationToken cancellationToken)
    {
        var profiles = new List<ProfileJson>();
        var table = new TextTable("NAME", "BOOTSTRAP", "USER");
        foreach (var name in store.Names)
        {
            var values = store.Read(name);
            var profile = new ProfileJson(
                name, values.GetValueOrDefault(GlobalOptions.BootstrapVariable, GlobalOptions.DefaultBootstrap), values.GetValueOrDefault("CLUSTERLOG_USER"));
            profiles.Add(profile);
            table.Add(name, PrintableText.Escape(profile.Bootstrap), PrintableText.Escape(profile.User ?? "-"));
        }

        var text = new StringBuilder();
        table.AppendTo(text, host.Console.Palette);
        return WriteAsync(host, parse, new ProfileListJson(profiles), text.ToString(), cancellationToken);
    }

    private static async Task<int> WriteAsync<T>(CliHost host, ParseResult parse, T json, string text, CancellationToken cancellationToken)
    {
        await host.Console.WriteAsync(parse.GetValue(GlobalOptions.Output) == OutputFormat.Json ? CliJson.Write(json) : text, cancellationToken);
        return ExitCode.Success;
    }
}
