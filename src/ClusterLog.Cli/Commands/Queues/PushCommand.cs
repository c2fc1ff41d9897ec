using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog push</c> and its subcommands.</summary>
internal static class PushCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "push",
        "Deliver a subscription's records to an HTTP endpoint",
        new("Start pushing", "clusterlog push set mails https://hooks.example.com/mail"),
        new("Print a table", "clusterlog push list"))
    {
        Set(host), Remove(host), List(host),
    };

    private static Command Set(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var url = new Argument<string>("URL") { Description = "Endpoint. The brokers' Push.AllowedDestinations must allow it", HelpName = "URL" };
        var concurrency = Options.Integer("--concurrency", "Maximum requests in flight. Default: 4", 1, 64);
        var timeout = Options.Duration("--response-timeout", "How long the endpoint has to answer. Default: 15s");
        var headers = new Option<string[]>("--forward-header") { Description = "Send this record header, such as x-tenant or 'x-*'. Repeatable", HelpName = "NAME" };
        var format = Options.Choice("--request-format", "Form of each request", PushFormat.Raw);
        var secretFile = Options.Text("--secret-file", "FILE", "Read the signing secret from a file. Default: create one and print it");
        var command = new CliCommand(
            "set",
            "Start or change pushing, with your rights",
            new("Create a signing secret", "clusterlog push set mails https://hooks.example.com/mail"),
            new("Keep a secret", "clusterlog push set mails http://10.0.0.5/mail --secret-file key.txt"))
        {
            subscription, url, concurrency, timeout, headers, format, secretFile,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (name, path) = (run.Parse.GetRequiredValue(subscription), run.Parse.GetValue(secretFile));
            var options = Uri.TryCreate(run.Parse.GetValue(url), UriKind.Absolute, out var parsed)
                ? new PushOptions(parsed) { ForwardHeaders = run.Parse.GetValue(headers) ?? [] }
                : throw new UsageException("The URL must start with http:// or https:// and a host.");
            options = options with { Concurrency = run.Parse.GetValue(concurrency) ?? options.Concurrency, Timeout = run.Parse.GetValue(timeout) ?? options.Timeout };
            options = options with { Format = run.Parse.GetValue(format) };
            var secret = await run.Client.Admin.Push.SetAsync(name, options, path is null ? null : await ReadSecretAsync(run, path), run.Cancel);
            var text = $"Pushing {name} to {parsed.AbsoluteUri}\n";
            return path is null
                ? await run.WriteSecretAsync(
                    new PushSetJson(name, secret), $"{text}Signing secret, shown only now: {secret}\n")
                : await run.WriteAsync(new PushSetJson(name, null), text);
        });
    }

    private static async Task<string> ReadSecretAsync(AccountRun run, string path)
    {
        using var input = InputFile.Open(path, run.Context.Console);
        return await PasswordText.ReadAsync(input.Stream, $"'{path}'", run.Cancel);
    }

    private static Command Remove(CliHost host)
    {
        var (subscription, ifExists) = (SubscriptionArgument.Existing(host), Existence.IfExists("subscription"));
        var command = new CliCommand(
            "remove",
            "Stop pushing. The subscription keeps its records",
            new("Stop", "clusterlog push remove mails"),
            new("Print JSON", "clusterlog push remove mails -o json"))
        {
            subscription, ifExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(subscription);
            if (!await Existence.TryAsync(() => run.Client.Admin.DescribeSubscriptionAsync(name, run.Cancel), ErrorCode.UnknownSubscription, run.Parse.GetValue(ifExists)))
            {
                return await run.ReportAsync(new("none", name), $"Subscription {name} does not exist.");
            }

            await run.Client.Admin.Push.RemoveAsync(name, run.Cancel);
            return await run.ReportAsync(new("removed", name), $"Push is off for {name}.");
        });
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list", "List pushed subscriptions", new("Print a table", "clusterlog push list"), new("Print JSON", "clusterlog push list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            PushJson[] all = [.. (await run.Client.Admin.Push.ListAsync(run.Cancel)).Select(PushJson.From)];
            return await run.ListAsync(
                new PushListJson(all), ["SUBSCRIPTION", "OWNER", "CONCURRENCY", "URL"], all.Select(static one => new[] { one.Subscription, one.Owner, $"{one.Concurrency}", one.Url }));
        });
    }
}
