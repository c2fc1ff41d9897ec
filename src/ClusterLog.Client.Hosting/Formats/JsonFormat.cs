using ClusterLog.Client.Messages;
using ClusterLog.Client.Serializing;

namespace ClusterLog.Client.Hosting.Formats;

/// <param name="create">Called at the first use, so the application can change its options until then.</param>
internal sealed class JsonFormat(Func<LosslessJson> create) : MessageSerializer
{
    private readonly Lazy<LosslessJson> _json = new(create);

    internal override IEnumerable<Type> DerivedTypesOf(Type type) =>
        TypeName.IsOfApplication(type) ? _json.Value.DerivedTypesOf(type) : [];

    protected override ISerializer<T> Create<T>() => Serializers.FindPlain<T>() ?? _json.Value.Create<T>();

    private protected override ISerializer<T> CreateWriter<T>() => Serializers.FindPlain<T>() is null
        ? new JsonValues<T>(_json.Value, readsAllBack: true)
        : base.CreateWriter<T>();

    private protected override Func<ReadOnlyMemory<byte>, T> CreateReader<T>(Type named) =>
        Serializers.FindPlain<T>() is { } plain ? plain.Deserialize : new JsonMessageReader<T>(_json.Value, named).Read;
}
