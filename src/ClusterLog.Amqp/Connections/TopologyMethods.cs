using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Connections;

/// <summary>Decodes and answers a channel's methods of the exchange and queue classes.</summary>
internal sealed class TopologyMethods(ConnectionState connection, int channel, VirtualHost host, QueueDeclarations queues)
{
    private readonly ExchangeDeclarations _exchanges = new(host);
    private string _lastDeclared = "";

    private string LastDeclared => _lastDeclared.Length > 0
        ? _lastDeclared
        : throw new AmqpException(ReplyCode.NotFound, "no previously declared queue");

    /// <summary>Reads the reserved field and a queue name. The empty name stands for the channel's last declared queue.</summary>
    public string ReadQueue(ref FieldReader reader) =>
        ReadName(ref reader) is { Length: > 0 } name ? name : LastDeclared;

    public Task HandleAsync(Method method, FieldReader reader) => method switch
    {
        Method.ExchangeDeclare => DeclareExchangeAsync(reader),
        Method.ExchangeDelete => DeleteExchangeAsync(reader),
        Method.ExchangeBind or Method.ExchangeUnbind or Method.QueueBind or Method.QueueUnbind => BindAsync(method, reader),
        Method.QueueDeclare => DeclareQueueAsync(reader),
        Method.QueuePurge => PurgeQueueAsync(reader),
        Method.QueueDelete => DeleteQueueAsync(reader),
        _ => throw new AmqpException(Enum.IsDefined(method) ? ReplyCode.CommandInvalid : ReplyCode.NotImplemented, $"method {(int)method >>> 16}.{(ushort)method}"),
    };

    private string ReadName(ref FieldReader reader)
    {
        reader.Short();
        var name = reader.Text();
        host.Mentioned.Add(name.Length > 0 ? name : _lastDeclared);
        return name;
    }

    private async Task DeclareExchangeAsync(FieldReader reader)
    {
        var (name, type) = (ReadName(ref reader), reader.Text());
        var (isPassive, isDurable, autoDelete, isInternal, noWait) = reader.Bits();
        var arguments = reader.Table();
        if (isPassive)
        {
            _exchanges.Get(name);
        }
        else
        {
            var definition = new ExchangeDefinition(name, type)
            {
                VirtualHost = host.Name,
                Durable = isDurable,
                AutoDelete = autoDelete,
                Internal = isInternal,
            };
            definition = ExchangeDeclarations.WithArguments(definition, arguments);
            host.Mentioned.Add(definition.AlternateExchange);
            await _exchanges.DeclareAsync(definition, connection.Closing);
        }

        connection.Reply(noWait, channel, Method.ExchangeDeclareOk);
    }

    private async Task DeleteExchangeAsync(FieldReader reader)
    {
        var (name, (ifUnused, noWait, _, _, _)) = (ReadName(ref reader), reader.Bits());
        await _exchanges.DeleteAsync(name, ifUnused, connection.Closing);
        connection.Reply(noWait, channel, Method.ExchangeDeleteOk);
    }

    private async Task BindAsync(Method method, FieldReader reader)
    {
        var toExchange = method is Method.ExchangeBind or Method.ExchangeUnbind;
        var (destination, source, key) = (ReadName(ref reader), reader.Text(), reader.Text());
        host.Mentioned.Add(source);
        if (!toExchange && destination.Length == 0)
        {
            destination = method == Method.QueueBind ? LastDeclared : _lastDeclared;
            key = key.Length == 0 ? destination : key;
        }

        var noWait = method != Method.QueueUnbind && reader.Bit();
        var binding = new BindingDefinition(source, destination)
        {
            VirtualHost = host.Name,
            ToExchange = toExchange,
            RoutingKey = key,
            ArgumentTable = BindingArguments.Decode(reader.Table().EncodeCanonical()),
        };
        if (method is Method.ExchangeBind or Method.QueueBind)
        {
            // If both ends are missing, RabbitMQ names the source.
            _exchanges.Get(source);
            await _exchanges.BindAsync(binding, toExchange ? null : queues.Get(destination), connection.Closing);
        }
        else if (toExchange || HasQueueToUnbind(binding))
        {
            await _exchanges.UnbindAsync(binding, connection.Closing);
        }

        connection.Reply(noWait, channel, method == Method.ExchangeUnbind ? Method.ExchangeUnbindOk : method + 1);
    }

    /// <summary>Removing a missing binding is no error, even if another connection owns the queue.</summary>
    private bool HasQueueToUnbind(BindingDefinition binding)
    {
        try
        {
            return queues.Find(binding.Destination) is not null;
        }
        catch (AmqpException error)
            when (error.Code == ReplyCode.ResourceLocked && host.Broker.Catalog.Find(binding.Key) is null)
        {
            return false;
        }
    }

    private async Task DeclareQueueAsync(FieldReader reader)
    {
        var name = ReadName(ref reader);
        var (isPassive, isDurable, isExclusive, autoDelete, noWait) = reader.Bits();
        var arguments = reader.Table();
        if (name.StartsWith(Queue.ReplyTo, StringComparison.Ordinal))
        {
            // A responder declares the reply address to learn whether its requester is still there.
            _ = name == Queue.ReplyTo ? null : host.FindQueue(name) ?? throw host.NotFound("queue", name);
            connection.Reply(noWait, channel, Method.QueueDeclareOk, writer => writer.Text(name).Long(0).Long(1));
            return;
        }

        if (!isPassive && name.StartsWith("amq.", StringComparison.Ordinal) && queues.Find(name) is null)
        {
            throw new AmqpException(ReplyCode.AccessRefused, $"queue name '{name}' contains reserved prefix 'amq.*'");
        }

        name = name.Length > 0 ? name : isPassive ? _lastDeclared : QueueDeclarations.NewName("amq.gen-");
        var definition = isPassive
            ? null
            : new QueueDefinition(isDurable, isExclusive, autoDelete).With(arguments, host.DefaultQueueType);
        var (queue, messages) = await (definition is null ? CountAsync(name) : DeclareAndCountAsync(name, definition));
        var consumers = queues.Streams.CountConsumers(queue);
        connection.Reply(
            noWait, channel, Method.QueueDeclareOk, writer => writer.Text(name).Long(messages).Long(consumers));
    }

    private async Task<(Queue Queue, int Messages)> CountAsync(string name)
    {
        var queue = queues.Get(_lastDeclared = name);
        return (queue, await queues.CountAsync(queue, connection.Closing));
    }

    /// <summary>Declares the queue again if it expires, or is deleted, between the steps.</summary>
    private async Task<(Queue Queue, int Messages)> DeclareAndCountAsync(string name, QueueDefinition definition)
    {
        host.Mentioned.Add(name);
        host.Mentioned.Add(definition.DeadLetterExchange);
        while (true)
        {
            var isNew = host.Broker.FindTopic(host.ResourceOf(name)) is null && host.FindQueue(name) is null;
            if (!isNew && definition.Expires is not null && host.FindQueue(name) is null)
            {
                // The new queue takes over a topic. Counting its messages restarts x-expires, which needs this right.
                host.Authorize("AmqpQueue", host.ResourceOf(name), AclOperation.Read, AclResourceType.Subscription);
            }

            await queues.DeclareAsync(name, definition, connection.Closing);
            if (queues.Find(_lastDeclared = name) is not { } queue)
            {
                continue;
            }

            try
            {
                // Counting would make the pooled client watch a queue that it may never use.
                return (queue, isNew ? 0 : await queues.CountAsync(queue, connection.Closing));
            }
            catch (ClusterLogException error)
                when (error.Code is ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic)
            {
                await host.Broker.TrySyncAsync().WaitAsync(connection.Closing);
                if (host.Exists(queue))
                {
                    throw;
                }
            }
        }
    }

    private async Task PurgeQueueAsync(FieldReader reader)
    {
        var (queue, noWait) = (queues.Get(ReadQueue(ref reader)), reader.Bit());
        queues.Streams.RequireNoStream(queue, "queue.purge");
        await host.ResolveAsync(queue, connection.Closing);
        var count = await host.Admin.Queues.PurgeAsync(queue.Subscription, connection.Closing);
        connection.Reply(noWait, channel, Method.QueuePurgeOk, writer => writer.Long(int.CreateSaturating(count)));
    }

    private async Task DeleteQueueAsync(FieldReader reader)
    {
        var (name, (ifUnused, ifEmpty, noWait, _, _)) = (ReadQueue(ref reader), reader.Bits());
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        connection.QueueDeletion = answered.Task;
        try
        {
            var count = await queues.DeleteAsync(name, ifUnused, ifEmpty, connection.Closing);
            connection.Reply(noWait, channel, Method.QueueDeleteOk, writer => writer.Long(count));
        }
        finally
        {
            answered.SetResult();
        }
    }
}
