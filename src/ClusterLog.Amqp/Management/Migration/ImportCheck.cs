using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>
/// Compares a file with the cluster and the caller's rights, and changes nothing. It removes from the file what exists
/// already or cannot be imported. The broker authorizes each later change again.
/// </summary>
internal sealed class ImportCheck(Func<string, VirtualHost> hostOf, DefinitionsFile file, ImportReport report)
{
    private const string Action = "ImportDefinitions";

    public void Run()
    {
        file.Hosts.RemoveAll(host => !Keep(ImportItem.Of(host), () => IsNew(host)));
        foreach (var (name, exchange) in file.Exchanges)
        {
            _ = Keep(ImportItem.Of(name, exchange), () => IsNew(name, exchange)) || file.Exchanges.Remove(name);
        }

        foreach (var (name, queue) in file.Queues)
        {
            _ = Keep(ImportItem.Of(name, queue), () => IsNew(name, queue)) || file.Queues.Remove(name);
        }

        file.Policies.RemoveAll(policy => !Keep(ImportItem.Of(policy), () => IsNew(policy)));
        file.Bindings.RemoveWhere(binding => !Keep(ImportItem.Of(binding), () => IsNew(binding)));
    }

    private static void RequireWhole(VirtualHost host)
    {
        foreach (var (type, operation) in PolicyEntries.Rights)
        {
            host.Authorize(Action, PolicyEntries.ScopeOfHost(host.Name), operation, type);
        }
    }

    private static void Require(
        VirtualHost host, AclResourceType type, string name, params AclOperation[] operations)
    {
        foreach (var operation in operations)
        {
            host.Authorize(Action, host.ResourceOf(name), operation, type);
        }
    }

    private bool Keep(ImportItem item, Func<bool> isNew)
    {
        try
        {
            if (isNew())
            {
                return true;
            }

            report.Count(item.Section, isNew: false);
        }
        catch (Exception error) when (error is AmqpException or ClusterLogException { IsTransient: false })
        {
            report.Fail(item, error, hostOf(item.Host));
        }

        return false;
    }

    private bool IsNew(VirtualHostDefinition wanted)
    {
        var host = hostOf(wanted.Name);
        if (host.DefaultQueueType == wanted.DefaultQueueType)
        {
            return false;
        }

        RequireWhole(host);
        return true;
    }

    private bool IsNew(QueueName name, ExchangeDefinition exchange)
    {
        var host = hostOf(name.VirtualHost);
        Require(host, AclResourceType.Topic, name.Name, AclOperation.Describe);
        if (host.FindExchange(name.Name)?.Definition.AsDeclared() is not { } existing)
        {
            Require(host, AclResourceType.Topic, name.Name, AclOperation.Create);
            if (!string.IsNullOrEmpty(exchange.AlternateExchange))
            {
                Require(host, AclResourceType.Topic, exchange.AlternateExchange, AclOperation.Write);
            }

            return true;
        }

        if (existing != exchange)
        {
            report.Warn(ImportItem.Of(name, exchange).What, "it exists with other properties, which it keeps");
        }

        return false;
    }

    private bool IsNew(QueueName name, QueueDefinition queue)
    {
        var host = hostOf(name.VirtualHost);
        Require(host, AclResourceType.Subscription, name.Name, AclOperation.Describe);
        if (host.FindQueue(name.Name)?.Definition is not { } existing)
        {
            new QueueDeclarations(host).AuthorizeCreation(Action, name.Name, queue);
            return true;
        }

        if (existing.Exclusive)
        {
            throw AmqpException.Precondition("it exists as the exclusive queue of a connection");
        }

        try
        {
            QueueArguments.RequireEquivalent("it", queue, existing, new QueueDeclarations(host).HideNames);
        }
        catch (AmqpException error)
        {
            // As in RabbitMQ, an import never replaces a queue.
            report.Warn(ImportItem.Of(name, queue).What, $"it exists and keeps its properties; {error.Message}");
        }

        return false;
    }

    private bool IsNew(Policy policy)
    {
        var host = hostOf(policy.VirtualHost);
        RequireWhole(host);
        policy.RequireSupport(host.Broker);
        if (policy.IsOperator)
        {
            host.Authorize(Action, SecurityNames.Any, AclOperation.Alter, AclResourceType.Cluster);
        }

        return host.Broker.Catalog.Find(policy.Key) is not { } stored
            || !stored.Value.Span.SequenceEqual(policy.ToEntry().Value.Span)
            || PolicySet.AuthorOf(host.Broker, stored) is null;
    }

    private bool IsNew(BindingDefinition binding)
    {
        var host = hostOf(binding.VirtualHost);
        Require(host, AclResourceType.Topic, binding.Source, AclOperation.Describe);
        Require(host, AclResourceType.Topic, binding.Destination, AclOperation.Write);
        var source = FindExchange(binding.Source) ?? throw host.NotFound("exchange", binding.Source);
        if (binding.ToExchange ? FindExchange(binding.Destination) is null : !HasQueue(binding.Destination))
        {
            throw host.NotFound(binding.ToExchange ? "exchange" : "queue", binding.Destination);
        }

        if (ExchangeTypes.FindProblem(source, binding) is { } problem)
        {
            throw AmqpException.Precondition(problem);
        }

        if (host.Broker.Catalog.Find(binding.Key) is not null)
        {
            return false;
        }

        Require(host, AclResourceType.Topic, binding.Source, AclOperation.Read, AclOperation.Create);
        return true;

        ExchangeDefinition? FindExchange(string name) =>
            file.Exchanges.GetValueOrDefault(new(name, host.Name)) ?? host.FindExchange(name)?.Definition;

        bool HasQueue(string name) => file.Queues.ContainsKey(new(name, host.Name)) || host.FindQueue(name) is not null;
    }
}
