using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>`clusterlog sns topic|subscription create|list|delete`.</summary>
internal static class SnsCommand
{
    public const string Hint = "See `clusterlog sns topic list`.";

    private static readonly CommandExample CreateTopic = new("Create a topic", "clusterlog sns topic create orders");

    private static readonly CommandExample Subscribe =
        new("Subscribe a queue", "clusterlog sns subscription create orders billing");

    private static readonly CommandExample ListTopics = new("Print a table", "clusterlog sns topic list");

    private static readonly CommandExample ListSubscriptions = new("Print a table", "clusterlog sns subscription list");

    public static Command Create(CliHost host) =>
        new CliCommand("sns", "Manage SNS topics and subscriptions", CreateTopic, Subscribe)
        {
            new CliCommand("topic", "Manage SNS topics", CreateTopic, ListTopics)
            {
                NewTopic(host), Topics(host), DeleteTopic(host),
            },
            new CliCommand("subscription", "Manage SNS subscriptions", Subscribe, ListSubscriptions)
            {
                NewSubscription(host), Subscriptions(host), DeleteSubscription(host),
            },
            PublishCommand.ForSnsTopic(host),
        };

    private static Command NewTopic(CliHost host)
    {
        var (name, ifNotExists) = (Topic(), Existence.IfNotExists("topic"));
        var attributes = Attributes("DisplayName=Orders", "DisplayName", "ContentBasedDeduplication");
        var tags = SettingsOption.New("Tag; repeatable", "team=billing", [], "--tag");
        var command = new CliCommand(
            "create",
            "Create an SNS topic",
            CreateTopic,
            new("A FIFO topic", "clusterlog sns topic create orders.fifo --attribute ContentBasedDeduplication=true"))
        {
            name, attributes, tags, ifNotExists,
        };
        command.Details = "As in SNS, this succeeds if the topic exists with these attributes and tags.";
        return RouteRun.Bind(host, command, Hint, run =>
        {
            var topic = new SnsTopicDefinition(run.Parse.GetRequiredValue(name))
            {
                Attributes = run.Parse.GetValue(attributes) ?? [],
                Tags = run.Parse.GetValue(tags) ?? [],
            };
            return run.CreateAsync(topic, $"SNS topic '{topic.Name}'", ifNotExists);
        });
    }

    private static Command Topics(CliHost host)
    {
        var command = new CliCommand(
            "list", "List SNS topics", ListTopics, new("Print JSON", "clusterlog sns topic list -o json"));
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var topics = (await run.ListAsync<SnsTopicDefinition>()).ToList();
            return await run.PrintAsync(
                new SnsTopicListJson(topics),
                ["TOPIC", "TAGS"],
                topics.Select(static topic => new[] { topic.Name, RouteRun.Pairs(topic.Tags) }));
        });
    }

    private static Command DeleteTopic(CliHost host)
    {
        var (name, yes, ifExists) = (Topic(), Confirmation.Option(), Existence.IfExists("topic"));
        var command = new CliCommand(
            "delete",
            "Delete an SNS topic and its subscriptions",
            new("Ask for confirmation", "clusterlog sns topic delete orders"),
            new("In a script", "clusterlog sns topic delete orders --yes --if-exists"))
        {
            name, yes, ifExists,
        };
        command.Details =
            "Subscribed queues are kept. Waiting and failed notifications of HTTP endpoints are deleted.";
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var topic = new SnsTopicDefinition(run.Parse.GetRequiredValue(name));
            var what = $"SNS topic '{topic.Name}'";
            return await run.ConfirmDeleteAsync(yes, $"{what} and its subscriptions")
                ? await run.DeleteAsync(topic, what, ifExists)
                : ExitCode.Failed;
        });
    }

    private static Command NewSubscription(CliHost host)
    {
        var (topic, queue) = (Topic(), RouteRun.Argument("QUEUE", "Name of an SQS, AMQP or native queue"));
        var attributes = Attributes(
            "RawMessageDelivery=true", "RawMessageDelivery", "FilterPolicy", "FilterPolicyScope", "RedrivePolicy");
        var ifNotExists = Existence.IfNotExists("subscription");
        var command = new CliCommand(
            "create",
            "Subscribe a queue to an SNS topic",
            Subscribe,
            new("No envelope", "clusterlog sns subscription create orders mails --attribute RawMessageDelivery=true"))
        {
            topic, queue, attributes, ifNotExists,
        };
        command.Details = "Needs Read on the topic and Write on the queue. HTTP endpoints need an SNS client.";
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var (from, to) = (run.Parse.GetRequiredValue(topic), run.Parse.GetRequiredValue(queue));
            var subscription = SnsSubscriptionDefinition.ToQueue(from, to) with
            {
                Attributes = run.Parse.GetValue(attributes) ?? [],
            };
            var exitCode = await run.CreateAsync(subscription, Describe(from, to), ifNotExists);
            await run.WarnAboutQueueAsync(to, QueueNames.DefaultVirtualHost);
            return exitCode;
        });
    }

    private static Command Subscriptions(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List SNS subscriptions",
            ListSubscriptions,
            new("Print JSON, with filter policies", "clusterlog sns subscription list -o json"));
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var subscriptions = (await run.ListAsync<SnsSubscriptionDefinition>()).ToList();
            return await run.PrintAsync(
                new SnsSubscriptionListJson(subscriptions),
                ["TOPIC", "ID", "PROTOCOL", "STATE", "ENDPOINT"],
                subscriptions,
                static one =>
                [
                    one.Topic, one.Id, one.Protocol, one.IsPending ? "pending" : "confirmed", one.Queue ?? one.Endpoint,
                ]);
        });
    }

    private static Command DeleteSubscription(CliHost host)
    {
        var (topic, endpoint) = (Topic(), RouteRun.Argument("ENDPOINT", "Queue name, URL or subscription id"));
        var (yes, ifExists) = (Confirmation.Option(), Existence.IfExists("subscription"));
        var command = new CliCommand(
            "delete",
            "Delete an SNS subscription",
            new("Ask for confirmation", "clusterlog sns subscription delete orders billing"),
            new("In a script", "clusterlog sns subscription delete orders billing --yes --if-exists"))
        {
            topic, endpoint, yes, ifExists,
        };
        command.Details = "A subscribed queue is kept. Notifications that wait for an HTTP endpoint are deleted.";
        return RouteRun.Bind(host, command, "See `clusterlog sns subscription list`.", async run =>
        {
            var (from, to) = (run.Parse.GetRequiredValue(topic), run.Parse.GetRequiredValue(endpoint));
            if (!await run.ConfirmDeleteAsync(yes, Describe(from, to)))
            {
                return ExitCode.Failed;
            }

            var found = (await run.ListAsync<SnsSubscriptionDefinition>())
                .FirstOrDefault(one => one.Topic == from && (one.Id == to || one.Queue == to || one.Endpoint == to));
            return await run.DeleteAsync(found, Describe(from, to), ifExists);
        });
    }

    private static Argument<string> Topic() => RouteRun.Argument("TOPIC", "SNS topic name");

    private static Option<Dictionary<string, string>?> Attributes(string example, params string[] names) =>
        SettingsOption.New($"SNS attribute, such as {example}; repeatable", example, names, "--attribute");

    private static string Describe(string topic, string endpoint) =>
        $"subscription of '{endpoint}' to SNS topic '{topic}'";
}
