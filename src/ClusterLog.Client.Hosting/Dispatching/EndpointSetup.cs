using ClusterLog.Client.Hosting.Sending;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>What the application has registered for one group or queue, as the host starts.</summary>
internal sealed class EndpointSetup
{
    private readonly Endpoint _endpoint;
    private readonly MessageSerializer _format;
    private readonly DefaultRule[] _rules;

    public EndpointSetup(IServiceProvider services, ClusterLogBuilder builder, HandlerRegistration first)
    {
        _endpoint = first.Endpoint;
        _format = MessageSerializer.Of(services, builder.Key);
        _rules = [.. services.GetServices<DefaultRule>().Where(rule => rule.Endpoint == _endpoint)];
        Handlers = [.. services.GetServices<HandlerRegistration>().Where(handler => handler.Endpoint == _endpoint)];
        Sends = new HandlerSends(services, builder.Key, _endpoint.Name, builder.Bind(new TransactionPoolOptions()));
        Dispatcher = new Dispatcher(services, builder.Key, Sends);
    }

    public IReadOnlyList<HandlerRegistration> Handlers { get; }

    public HandlerSends Sends { get; }

    public Dispatcher Dispatcher { get; }

    /// <summary>The services that an attempt may need.</summary>
    public IReadOnlyList<Type> Classes =>
        [.. Handlers.Select(static handler => handler.Class).Concat(Dispatcher.Classes).OfType<Type>().Distinct()];

    /// <summary>Never retries a rejected message, and retries when the application's predicate fails.</summary>
    public static Func<Exception, bool> UnlessRejected(Func<Exception, bool> shouldRetry) => error =>
    {
        try
        {
            return error is not RejectedMessageException && shouldRetry(error);
        }
        catch (Exception)
        {
            // The handler's exception is logged. This one must not stop the host.
            return true;
        }
    };

    public DispatchTable CreateTable(IReadOnlyList<HandlerRegistration> handlers) =>
        new(_endpoint, handlers, _rules, _format);

    /// <summary>The options of handlers that share a worker or a member. One of them can give those for all.</summary>
    public T Choose<T>(IEnumerable<T?> given, T defaults)
        where T : class =>
        given.OfType<T>().Distinct().Except([defaults]).ToList() switch
        {
            [] => defaults,
            [var only] => only,
            _ => throw new InvalidOperationException(
                $"The handlers of {_endpoint} have different {typeof(T).Name}. They share them, so give them once."),
        };
}
