using System.Buffers;
using System.Runtime.InteropServices;
using ClusterLog.Protocol;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace ClusterLog.PubSub;

/// <summary>Binds a service so that <see cref="RequestWeight"/> sees each request before it is parsed.</summary>
internal sealed class WeighingBinder(ServiceBinderBase inner, ServiceDescriptor descriptor) : ServiceBinderBase
{
    public static void Bind(ServiceBinderBase binder, Publisher.PublisherBase service) =>
        Publisher.BindService(new WeighingBinder(binder, Publisher.Descriptor), service);

    public static void Bind(ServiceBinderBase binder, Subscriber.SubscriberBase service) =>
        Subscriber.BindService(new WeighingBinder(binder, Subscriber.Descriptor), service);

    public static void Bind(ServiceBinderBase binder, SchemaService.SchemaServiceBase service) =>
        SchemaService.BindService(new WeighingBinder(binder, SchemaService.Descriptor), service);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        inner.AddMethod(WithCheck(method), handler!);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        inner.AddMethod(WithCheck(method), handler!);

    private Method<TRequest, TResponse> WithCheck<TRequest, TResponse>(Method<TRequest, TResponse> method)
    {
        var type = descriptor.FindMethodByName(method.Name).InputType;
        var marshaller = Marshallers.Create(
            method.RequestMarshaller.ContextualSerializer,
            context => (TRequest)Parse(context.PayloadAsReadOnlySequence(), type));
        return new(method.Type, method.ServiceName, method.Name, marshaller, method.ResponseMarshaller);
    }

    private static Google.Protobuf.IMessage Parse(ReadOnlySequence<byte> payload, MessageDescriptor type)
    {
        if (SequenceMarshal.TryGetReadOnlyMemory(payload, out var memory)
            && MemoryMarshal.TryGetArray(memory, out var request))
        {
            return Parse(request, type);
        }

        var copy = BufferPool.Bytes.Rent((int)payload.Length);
        try
        {
            payload.CopyTo(copy);
            return Parse(new ArraySegment<byte>(copy, 0, (int)payload.Length), type);
        }
        finally
        {
            BufferPool.Bytes.Return(copy);
        }
    }

    private static Google.Protobuf.IMessage Parse(ArraySegment<byte> request, MessageDescriptor type)
    {
        RequestWeight.Check(request, type);
        return type.Parser.ParseFrom(request.AsSpan());
    }
}
