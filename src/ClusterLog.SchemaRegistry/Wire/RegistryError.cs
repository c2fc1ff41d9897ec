namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>Confluent's values of <c>error_code</c>. The first three digits are the HTTP status.</summary>
internal static class RegistryError
{
    public const int AccessDenied = 40301;
    public const int SubjectNotFound = 40401;
    public const int VersionNotFound = 40402;
    public const int SchemaNotFound = 40403;
    public const int SubjectSoftDeleted = 40404;
    public const int SubjectNotSoftDeleted = 40405;
    public const int VersionSoftDeleted = 40406;
    public const int VersionNotSoftDeleted = 40407;
    public const int ConfigNotSet = 40408;
    public const int ModeNotSet = 40409;
    public const int IncompatibleSchema = 409;
    public const int InvalidSchema = 42201;
    public const int InvalidVersion = 42202;
    public const int InvalidCompatibility = 42203;
    public const int InvalidMode = 42204;
    public const int OperationNotPermitted = 42205;
    public const int ReferenceExists = 42206;
    public const int InvalidSubject = 42208;
    public const int InvalidRuleSet = 42210;
}
