using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary>One run of a user, role, acl, quota, access-key or push command. Its output methods return the exit code.</summary>
internal sealed record AccountRun(CommandContext Context, ParseResult Parse, ClusterLogClient Client, CancellationToken Cancel)
{
    public SecurityAdmin Admin => Client.Admin.Security;

    public static Command Bind(CliHost host, CliCommand command, Func<AccountRun, Task<int>> action)
    {
        if (command.Name is "list" or "delete" or "remove")
        {
            command.Aliases.Add(command.Name == "list" ? "ls" : "rm");
        }

        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var client = context.CreateClient();
            return await action(new(context, parse, client, cancellationToken));
        });
        return command;
    }

    public Task<bool> ConfirmDeleteAsync(Option<bool> yes, string what) =>
        Confirmation.IsGivenAsync(Context, Parse.GetValue(yes), $"Deleting {what}", $"Delete {what}", "Nothing was deleted.", Cancel);

    public Task<int> ReportAsync(SecurityChangeJson json, string line) => WriteAsync(json, PrintableText.Escape(line) + "\n");

    public Task<int> ListAsync<T>(T json, string[] headers, IEnumerable<string[]> rows, string title = "")
    {
        var table = new TextTable(headers);
        foreach (var row in rows)
        {
            table.Add([.. row.Select(PrintableText.Escape)]);
        }

        var text = new StringBuilder(title);
        table.AppendTo(text, Context.Console.Palette);
        return WriteAsync(json, text.ToString());
    }

    public async Task<int> WriteAsync<T>(T json, string text)
    {
        await Context.Console.WriteAsync(Context.Format == OutputFormat.Json ? CliJson.Write(json) : text, Cancel);
        return ExitCode.Success;
    }

    public async Task<int> WriteSecretAsync<T>(T json, string text)
    {
        await Context.Console.WriteSecretAsync(Context.Format == OutputFormat.Json ? CliJson.Write(json) : text);
        return ExitCode.Success;
    }
}
