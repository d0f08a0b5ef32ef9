using System.ComponentModel;
using System.Reflection;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Remoting.Tls;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Api;

/// <summary>Code completion hides the released types that only our own assemblies need.</summary>
public sealed class HiddenTypeTests
{
    private const BindingFlags OwnMembers = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    [Fact]
    public void No_signature_for_applications_has_a_hidden_type_of_Clusters_or_Remoting()
    {
        Assembly[] plumbing = [typeof(RocketMQSettingException).Assembly, typeof(TlsClient).Assembly];
        Assembly[] packages =
        [
            typeof(RocketMQClusterResource).Assembly, typeof(RocketMQClientSettings).Assembly, typeof(RocketMQConnection).Assembly,
            typeof(RocketMQTestServer).Assembly,
        ];
        var problems =
            from type in packages.SelectMany(static package => package.GetExportedTypes())
            from member in type.GetMembers(OwnMembers)
            from used in TypesOf(member).SelectMany(Parts)
            where plumbing.Contains(used.Assembly) && IsHidden(used)
            select $"{type.Name}.{member.Name} has the hidden type {used.Name}";

        Assert.All(plumbing, static assembly => Assert.Contains(assembly.GetExportedTypes(), IsHidden));
        Assert.Empty(problems);
    }

    private static bool IsHidden(Type type) => type.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never;

    /// <summary>Properties and events count through their accessors.</summary>
    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        MethodInfo method => method.GetParameters().Select(static one => one.ParameterType).Append(method.ReturnType),
        ConstructorInfo constructor => constructor.GetParameters().Select(static one => one.ParameterType),
        FieldInfo field => [field.FieldType],
        _ => [],
    };

    private static IEnumerable<Type> Parts(Type type) =>
        type.GetElementType() is { } element ? Parts(element) : type.GenericTypeArguments.SelectMany(Parts).Append(type);
}
