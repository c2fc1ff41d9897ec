using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>Prepares the schemas of a link's source for <see cref="RestoreRules"/>. CPU-bound.</summary>
internal static class SchemaImport
{
    /// <summary>Parses a version against the store. Returns null, with the reason, if it is not valid here.</summary>
    public static PackedSchema? TryPack(SchemaStore store, SubjectVersion version, out string problem)
    {
        try
        {
            problem = SubjectAccess.IsValidName(version.Subject) ? "" : "The subject's name is not valid here.";
            var candidate = new SchemaCandidate(null, store, version.Schema, normalizes: false, allowsDeleted: true);
            var packed = candidate.Pack(version.Id);
            return problem.Length > 0 ? null
                : version.Guid == packed.Guid ? packed
                : packed with { ImportedGuid = version.Guid };
        }
        catch (SchemaException error)
        {
            problem = error.Message;
            return null;
        }
    }
}
