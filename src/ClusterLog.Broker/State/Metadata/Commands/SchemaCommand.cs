using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A change of the schema registry, validated by its proposer. Each is safe to repeat.</summary>
internal abstract record SchemaCommand : MetadataCommand
{
    protected const string Feature = "the schema registry";

    public Applied ApplyTo(MetadataSnapshot before) => ApplyTo(before.Schemas) switch
    {
        { Store: { } store } done => Applied.Done(before with { Schemas = store }, done.Payload),
        var refusal => Applied.Refuse(before, refusal.Error, refusal.Message),
    };

    public abstract SchemaOutcome ApplyTo(SchemaStore store);
}

/// <summary>Adds a version if the subject is as its proposer saw it. The result's payload is the version.</summary>
[Command(167, Level = FeatureLevel.Schemas, Feature = Feature)]
internal sealed partial record RegisterSchemaCommand(string Subject, PackedSchema Schema, int Number, long Expected)
    : SchemaCommand
{
    public override SchemaOutcome ApplyTo(SchemaStore store) =>
        RegistrationRules.Register(store, Subject, Schema, Number, Expected);
}

/// <summary>Deletes a version, or the whole subject if the number is null.</summary>
[Command(168, Level = FeatureLevel.Schemas, Feature = Feature)]
internal sealed partial record DeleteSchemasCommand(long ChangeId, string Subject, int? Number, bool IsPermanent)
    : SchemaCommand
{
    public override SchemaOutcome ApplyTo(SchemaStore store) =>
        DeletionRules.Delete(store, ChangeId, Subject, Number, IsPermanent);
}

[Command(169, Level = FeatureLevel.Schemas, Feature = Feature)]
internal sealed partial record AlterSchemaSettingsCommand(
    long ChangeId, SchemaSettingsAction Action, SchemaSettings Settings) : SchemaCommand
{
    public override SchemaOutcome ApplyTo(SchemaStore store) => SettingsRules.Alter(store, ChangeId, Action, Settings);
}

[Command(170, Level = FeatureLevel.Schemas, Feature = Feature)]
internal sealed partial record RestoreSchemasCommand(SchemaArchive Part) : SchemaCommand
{
    public override SchemaOutcome ApplyTo(SchemaStore store) => RestoreRules.Merge(store, Part);
}
