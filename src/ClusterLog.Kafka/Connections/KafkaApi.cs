using System.Reflection;
using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

/// <summary>One row of the API table.</summary>
/// <param name="Quota">Null for the APIs that come before a login.</param>
/// <param name="Handle">
/// Returns the response, an <see cref="IPendingResponse"/>, or null for none. An exception closes the connection.
/// </param>
internal sealed record KafkaApi(
    Type Request, Type Response, QuotaClass? Quota, Func<KafkaRequest, object, ValueTask<object?>> Handle)
{
    public ApiAttribute Versions { get; } = Request.GetCustomAttribute<ApiAttribute>()!;

    /// <summary>The name in metrics, logs and audit events, such as KafkaProduce.</summary>
    public string Name { get; } = "Kafka" + Request.Name[..^nameof(Request).Length];

    public static KafkaApi Of<TRequest, TResponse>(Func<KafkaRequest, TRequest, Task<TResponse>> handle, QuotaClass? quota = QuotaClass.Request) =>
        new(typeof(TRequest), typeof(TResponse), quota, async (request, body) => await handle(request, (TRequest)body));
}
