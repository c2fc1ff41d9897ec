using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>JSON in which a value comes back equal or is refused. Thread safe.</summary>
/// <param name="given">The application's options, which are read-only.</param>
/// <param name="isStrict">See <see cref="StrictMembers"/>.</param>
internal sealed class LosslessJson(JsonSerializerOptions given, bool isStrict)
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, LosslessJson> Known = [];

    // A type cannot have fields, or ignore case, if two of its members would then have the same name.
    private readonly JsonProfile[] _profiles =
    [
        new(given, isStrict, addsFields: true, ignoresCase: true),
        new(given, isStrict, addsFields: true, ignoresCase: false),
        new(given, isStrict, addsFields: false, ignoresCase: true),
        new(given, isStrict, addsFields: false, ignoresCase: false),
    ];

    private readonly ConcurrentDictionary<Type, JsonProfile> _chosen = new();

    public bool IsStrict => isStrict;

    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static LosslessJson Of(JsonSerializerOptions? options, bool isStrict = false)
    {
        options ??= JsonSerializerOptions.Web;
        options.MakeReadOnly(populateMissingResolver: true);
        return isStrict ? new(options, isStrict) : Known.GetValue(options, static given => new(given, isStrict: false));
    }

    public ISerializer<T> Create<T>()
    {
        var keys = new JsonSerializer<T>(ProfileOf(typeof(T)).Keys.GetTypeInfo(typeof(T)));
        return new KeyStableSerializer<T>(keys, () => new JsonValues<T>(this, readsAllBack: isStrict))
        {
            Read = CreateReader<T>(typeof(T)),
        };
    }

    /// <summary>Reads by the contract of T, or of a base or derived type.</summary>
    public Func<ReadOnlyMemory<byte>, T> CreateReader<T>(Type type)
    {
        var profile = ProfileOf(type);
        var reader = new JsonSerializer<T>(profile.Reading.GetTypeInfo(type));
        if (isStrict)
        {
            return reader.Deserialize;
        }

        var plain = new JsonSerializer<T>(profile.Keys.GetTypeInfo(type));
        return bytes =>
        {
            try
            {
                return reader.Deserialize(bytes);
            }
            catch (Exception error) when (error is NotSupportedException or InvalidOperationException)
            {
                // A read-only member has a type that cannot be created. Programs rely on reading the other members.
                return plain.Deserialize(bytes);
            }
        };
    }

    public JsonTypeInfo ReadingContractOf(Type type) => ProfileOf(type).Reading.GetTypeInfo(type);

    /// <exception cref="NotSupportedException">Values of the type would change.</exception>
    public JsonTypeInfo WritingContractOf(Type type) => ProfileOf(type).Values.GetTypeInfo(type);

    /// <summary>The types that a polymorphic type declares.</summary>
    public IEnumerable<Type> DerivedTypesOf(Type type) =>
        ReadingContractOf(type).PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [];

    /// <summary>The nearest base class or interface that gives the type a discriminator; otherwise itself.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed interface has no contract.")]
    public Type FindRoot(Type type)
    {
        var candidates = new List<Type>();
        for (var parent = type; parent is not null && parent != typeof(object); parent = parent.BaseType)
        {
            candidates.Add(parent);
        }

        candidates.AddRange(type.GetInterfaces().OrderBy(static face => face.FullName, StringComparer.Ordinal));
        return candidates.Find(candidate => Discriminates(candidate, type)) ?? type;
    }

    private bool Discriminates(Type root, Type type)
    {
        try
        {
            return given.TryGetTypeInfo(root, out var contract)
                && contract.PolymorphismOptions is { } polymorphism
                && polymorphism.DerivedTypes.Any(one => one.DerivedType == type && one.TypeDiscriminator is not null);
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            // Nothing can be read as a type whose contract is invalid.
            return false;
        }
    }

    private JsonProfile ProfileOf(Type type) => _chosen.GetOrAdd(
        type, static (type, all) => Array.Find(all, profile => profile.Suits(type)) ?? all[^1], _profiles);
}
