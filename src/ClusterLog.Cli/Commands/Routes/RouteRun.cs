using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>One run of an exchange, binding or SNS command. Its methods return the exit code.</summary>
internal sealed class RouteRun(AccountRun run, string hint)
{
    public ParseResult Parse => run.Parse;

    public AccountRun Account => run;

    /// <param name="hint">Follows an error about a missing exchange or SNS topic.</param>
    public static Command Bind(CliHost host, CliCommand command, string hint, Func<RouteRun, Task<int>> action) =>
        AccountRun.Bind(host, command, async run =>
        {
            // Routes hold given names already.
            run.Context.Names.IsVerbatim = true;
            var routeRun = new RouteRun(run, hint);
            try
            {
                return await action(routeRun);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
            {
                return await routeRun.FailAsync($"{error.Code}", error.Message);
            }
            catch (ArgumentException error)
            {
                throw new UsageException(error.Message);
            }
        });

    public static Argument<string> Argument(string name, string description) =>
        new(name) { Description = description, HelpName = name };

    public static string Pairs(IEnumerable<KeyValuePair<string, string>> pairs) =>
        TopicText.Settings(pairs) is { Length: > 0 } text ? text : "-";

    /// <summary>Checks and quotes an AMQP name. The broker's errors will show it in place of its stored name.</summary>
    public string Quote(string name, string virtualHost)
    {
        run.Context.Names.Translator.Resolve(name, virtualHost);
        return $"'{name}'{(virtualHost == QueueNames.DefaultVirtualHost ? "" : $" (vhost {virtualHost})")}";
    }

    public async Task<IEnumerable<T>> ListAsync<T>()
        where T : RouteDefinition => (await run.Client.Admin.Routes.ListAsync(run.Cancel)).OfType<T>();

    public Task<int> PrintAsync<T>(T json, string[] headers, IEnumerable<string[]> rows) =>
        run.ListAsync(json, headers, rows);

    /// <summary>Adds a column and a warning if any route needs repair.</summary>
    public Task<int> PrintAsync<T, TRoute>(
        T json, string[] headers, List<TRoute> routes, Func<TRoute, string[]> toRow)
        where TRoute : RouteDefinition
    {
        if (!routes.Exists(static route => route.NeedsRepair))
        {
            return PrintAsync(json, headers, routes.Select(toRow));
        }

        run.Context.Warn(
            "Routes that need repair deliver only messages from publishers with Write on the queue. "
            + "Recreate each as a user with Write on its destination.");
        return PrintAsync(
            json,
            [.. headers, "NEEDS REPAIR"],
            routes.Select(route => toRow(route).Append(route.NeedsRepair ? "yes" : "no").ToArray()));
    }

    /// <summary>Warns if copies for this queue also reach other queues, or if it does not exist.</summary>
    public async Task WarnAboutQueueAsync(string name, string virtualHost)
    {
        IReadOnlyList<QueueSummary> queues;
        try
        {
            queues = await run.Client.Admin.Queues.ListAsync(run.Cancel);
        }
        catch (ClusterLogException error)
        {
            run.Context.Warn($"Could not check which queues share the topic of '{name}': {error.Message}");
            return;
        }

        var stored = QueueNames.Of(name, virtualHost);
        if (queues.FirstOrDefault(one => one.StoredName == stored) is not { } queue)
        {
            run.Context.Warn($"Queue '{name}' does not exist yet, or you lack Describe on it.");
        }
        else if (queues.Where(one => one.Topic == queue.Topic && one != queue).ToList() is [_, ..] others)
        {
            run.Context.Warn(
                $"Messages for '{name}' are stored once in its topic, so the topic's other subscriptions get them too: "
                + $"{string.Join(", ", others.Select(static one => $"'{one.Name}'"))}.");
        }
    }

    /// <param name="what">Such as "exchange 'orders'".</param>
    public async Task<int> CreateAsync(RouteDefinition route, string what, Option<bool>? ifNotExists = null)
    {
        var isAsGiven = await Existence.TryAsync(
            () => run.Client.Admin.Routes.CreateAsync(route, run.Cancel),
            ErrorCode.CatalogConflict,
            ifNotExists is not null && Parse.GetValue(ifNotExists));
        return isAsGiven
            ? await ReportAsync("created", route, $"Created {what}.")
            : await ReportAsync("none", route, $"The {what} exists with other settings and was not changed.");
    }

    /// <param name="route">Null if it is known not to exist.</param>
    public async Task<int> DeleteAsync(RouteDefinition? route, string what, Option<bool> ifExists)
    {
        if (route is not null && await run.Client.Admin.Routes.DeleteAsync(route, run.Cancel))
        {
            return await ReportAsync("deleted", route, $"Deleted {what}.");
        }

        var missing = $"There is no {what}, or you may not describe it.";
        return Parse.GetValue(ifExists)
            ? await ReportAsync("none", route, missing)
            : await FailAsync("UnknownRoute", missing);
    }

    public Task<bool> ConfirmDeleteAsync(Option<bool> yes, string what) =>
        run.ConfirmDeleteAsync(yes, PrintableText.Escape(what));

    private Task<int> ReportAsync(string action, RouteDefinition? route, string line) =>
        run.WriteAsync(RouteChangedJson.From(action, route), PrintableText.Escape(line) + "\n");

    private async Task<int> FailAsync(string code, string message)
    {
        var console = run.Context.Console;
        await console.Error.WriteLineAsync(ErrorText.Line(new(code, message, hint), console.ErrorPalette));
        return ExitCode.Failed;
    }
}
