namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>The versions of JSON Schema, oldest first.</summary>
internal enum Draft
{
    V4,
    V6,
    V7,
    V2019,
    V2020,
}
