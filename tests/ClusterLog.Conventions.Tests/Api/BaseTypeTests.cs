using System.Reflection;
using ClusterLog.Conventions.Tests.Sources;

namespace ClusterLog.Conventions.Tests.Api;

/// <summary>Covers what the PublicAPI files do not record: base classes, interfaces and the types of enums.</summary>
public class BaseTypeTests
{
    private const string List = "public-base-types.txt";

    [Fact]
    public void PublicTypes_HaveTheListedBaseTypes()
    {
        var listed = TextList.Read(List, 2).Select(row => string.Join(" | ", row)).ToArray();
        string[] actual =
        [
            .. from project in VisibilityTests.PublicProjects
               from type in Assembly.Load(project).GetExportedTypes()
               from baseType in BaseTypesOf(type)
               select $"{type.FullName} | {baseType.Name}",
        ];

        Report.None("Removing these base types breaks applications:", listed.Except(actual));
        Report.None($"Add these lines to {TextList.PathOf(List)}:", actual.Except(listed));
    }

    private static IEnumerable<Type> BaseTypesOf(Type type)
    {
        if (type.IsEnum)
        {
            return [Enum.GetUnderlyingType(type)];
        }

        // Records implement IEquatable implicitly.
        var inherited = type.BaseType?.GetInterfaces() ?? [];
        var interfaces = type.GetInterfaces().Except(inherited)
            .Where(one => one.IsVisible && one.Name != typeof(IEquatable<>).Name);
        var isDerived = type.IsClass && type.BaseType != typeof(object);
        return isDerived ? interfaces.Prepend(type.BaseType!) : interfaces;
    }
}
