using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RocketAspire.TestSupport;

/// <summary>Writes what others compile against as C# declares it, one line a member; .NET's own types without their namespaces.</summary>
public sealed class Signature
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<Type, string> Keywords = new()
    {
        [typeof(void)] = "void",
        [typeof(object)] = "object",
        [typeof(string)] = "string",
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(int)] = "int",
        [typeof(long)] = "long",
        [typeof(double)] = "double",
    };

    private readonly NullabilityInfoContext _nullability = new();

    /// <summary>The kind of type and its full name.</summary>
    public static string Head(Type type)
    {
        var kind = type.IsSubclassOf(typeof(Delegate)) ? "delegate"
            : type.IsEnum ? "enum"
            : type.IsInterface ? "interface"
            : type.IsValueType ? "struct" : "class";
        return $"{kind} {Name(null, type)}";
    }

    /// <summary>What the type promises besides its members: base, interfaces, and whether others can derive from it.</summary>
    public static IEnumerable<string> Promises(Type type)
    {
        if (type.IsEnum || type.IsSubclassOf(typeof(Delegate))) yield break;
        if (type.BaseType is { } parent && parent != typeof(object) && parent != typeof(ValueType)) yield return Is(parent);
        var implied = type.GetInterfaces().Append(type.BaseType).SelectMany(static other => other?.GetInterfaces() ?? []);
        foreach (var direct in type.GetInterfaces().Except(implied).Where(static other => other.IsVisible)) yield return Is(direct);
        if (type is { IsClass: true, IsSealed: false } && type.GetConstructors(Declared).Any(IsVisible)) yield return "can be derived from";
    }

    /// <summary>The promise that a type is another one.</summary>
    public static string Is(Type type) => $"is {Name(null, type)}";

    /// <summary>Public and protected members that the type declares itself, without what the compiler adds to records.</summary>
    public IEnumerable<string> Members(Type type)
    {
        if (type.IsEnum) return type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(Value);
        if (type.IsSubclassOf(typeof(MulticastDelegate))) return [Method(type.GetMethod("Invoke")!)];
        return
        [
            .. type.GetConstructors(Declared).Where(IsVisible).Select(Constructor),
            .. type.GetFields(Declared).Where(static f => f.IsPublic || f.IsFamily || f.IsFamilyOrAssembly).Select(Field),
            .. type.GetProperties(Declared).Where(static p => p.GetAccessors(true).Any(IsVisible) && !IsHidden(p)).Select(Property),
            .. type.GetEvents(Declared).Where(static e => IsVisible(e.AddMethod!) && !IsHidden(e)).Select(Event),
            .. type.GetMethods(Declared).Where(static m => IsVisible(m) && IsWritten(m)).Select(Method),
        ];
    }

    private static bool IsVisible(MethodBase method) => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    /// <summary>Neither an accessor nor made by the compiler.</summary>
    private static bool IsWritten(MethodInfo method)
    {
        var isOperator = method.Name.StartsWith("op_", StringComparison.Ordinal) && !method.IsDefined(typeof(CompilerGeneratedAttribute));
        return (isOperator || !method.IsSpecialName) && !IsHidden(method);
    }

    private static bool IsHidden(MemberInfo member) =>
        // Explicit implementations have a dot in their names, what the compiler makes for itself has angle brackets.
        member.Name.AsSpan().ContainsAny(".<")
        || (member is MethodInfo && member.IsDefined(typeof(CompilerGeneratedAttribute)) && member.Name != "Deconstruct")
        || member.Name is "EqualityContract" or "PrintMembers" or "GetHashCode" or "Equals" or "ToString";

    private static string Access(MethodBase method) => method.IsPublic ? "" : "protected ";

    private static string Modifiers(MethodInfo method)
    {
        var isOpen = method is { IsVirtual: true, IsFinal: false, DeclaringType.IsSealed: false };
        return $"{Access(method)}{(method.IsStatic ? "static " : "")}{(method.IsAbstract ? "abstract " : isOpen ? "virtual " : "")}";
    }

    private static string Plain(Type type) => type.Name.Split('`')[0];

    private string Constructor(ConstructorInfo constructor)
    {
        // Only derived types reach that of an abstract one.
        var access = constructor.DeclaringType!.IsAbstract ? "protected " : Access(constructor);
        return $"{access}{Plain(constructor.DeclaringType)}({Parameters(constructor)})";
    }

    private static string Value(FieldInfo field) => $"{field.Name} = {Text(field.GetRawConstantValue())}";

    private string Field(FieldInfo field)
    {
        var access = field.IsPublic ? "" : "protected ";
        var kind = field.IsLiteral ? "const " : $"{(field.IsStatic ? "static " : "")}{(field.IsInitOnly ? "readonly " : "")}";
        var value = field.IsLiteral ? " = " + Text(field.GetRawConstantValue()) : "";
        return $"{access}{kind}{Name(_nullability.Create(field), field.FieldType)} {field.Name}{value}";
    }

    private string Event(EventInfo e) => $"{Modifiers(e.AddMethod!)}event {Name(_nullability.Create(e), e.EventHandlerType!)} {e.Name}";

    private string Property(PropertyInfo property)
    {
        var required = property.IsDefined(typeof(RequiredMemberAttribute)) ? "required " : "";
        var modifiers = Modifiers(property.GetMethod ?? property.SetMethod!) + required;
        var index = property.GetIndexParameters() is { Length: > 0 } all ? $"[{string.Join(", ", all.Select(Parameter))}]" : "";
        var get = property.GetMethod is { } getter && IsVisible(getter) ? " get;" : "";
        var set = property.SetMethod is not { } setter || !IsVisible(setter) ? ""
            : setter.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) ? " init;" : " set;";
        return $"{modifiers}{Name(_nullability.Create(property), property.PropertyType)} {property.Name}{index} {{{get}{set} }}";
    }

    private string Method(MethodInfo method)
    {
        var arguments = method.IsGenericMethodDefinition ? method.GetGenericArguments() : [];
        var generic = arguments.Length > 0 ? $"<{string.Join(", ", arguments.Select(static a => a.Name))}>" : "";
        var constraints = string.Concat(arguments.Select(Constraints));
        var type = Name(_nullability.Create(method.ReturnParameter), method.ReturnType);
        return $"{Modifiers(method)}{type} {method.Name}{generic}({Parameters(method)}){constraints}";
    }

    private static string Constraints(Type argument)
    {
        var all = new List<string>();
        if (argument.GenericParameterAttributes.HasFlag(GenericParameterAttributes.ReferenceTypeConstraint)) all.Add("class");
        all.AddRange(argument.GetGenericParameterConstraints().Select(static c => Name(null, c)));
        if (argument.GenericParameterAttributes.HasFlag(GenericParameterAttributes.DefaultConstructorConstraint)) all.Add("new()");
        return all.Count == 0 ? "" : $" where {argument.Name} : {string.Join(", ", all)}";
    }

    private string Parameters(MethodBase method)
    {
        var isExtension = method.IsDefined(typeof(ExtensionAttribute));
        return string.Join(", ", method.GetParameters().Select((p, i) => (i == 0 && isExtension ? "this " : "") + Parameter(p)));
    }

    private string Parameter(ParameterInfo parameter)
    {
        var modifier = parameter.IsDefined(typeof(ParamArrayAttribute)) || parameter.IsDefined(typeof(ParamCollectionAttribute)) ? "params "
            : !parameter.ParameterType.IsByRef ? "" : parameter.IsOut ? "out " : parameter.IsIn ? "in " : "ref ";
        var value = parameter.HasDefaultValue ? " = " + Default(parameter) : "";
        return $"{modifier}{Name(_nullability.Create(parameter), parameter.ParameterType)} {parameter.Name}{value}";
    }

    private static string Default(ParameterInfo parameter)
    {
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return parameter.DefaultValue is null && type.IsValueType && type == parameter.ParameterType ? "default"
            : type.IsEnum && parameter.DefaultValue is { } number ? Enum.ToObject(type, number).ToString()! : Text(parameter.DefaultValue);
    }

    private static string Text(object? value) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        string text => $"\"{text.Replace("\n", "\\n", StringComparison.Ordinal)}\"",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    /// <summary>A question mark is an annotation for the compiler; a value that may be missing has the type <c>Nullable</c>.</summary>
    private static string Name(NullabilityInfo? info, Type type)
    {
        if (type.IsByRef) return Name(info, type.GetElementType()!);
        var mark = info?.ReadState == NullabilityState.Nullable && !type.IsValueType ? "?" : "";
        if (type.IsArray) return $"{Name(info?.ElementType, type.GetElementType()!)}[]{mark}";
        if (type.IsGenericParameter) return type.Name + mark;
        if (Keywords.TryGetValue(type, out var keyword)) return keyword + mark;
        var arguments = type.GetGenericArguments().Select((a, i) => Name(info?.GenericTypeArguments.ElementAtOrDefault(i), a)).ToList();
        return $"{Outer(type)}{Plain(type)}{(arguments.Count > 0 ? $"<{string.Join(", ", arguments)}>" : "")}{mark}";
    }

    private static string Outer(Type type) =>
        type.DeclaringType is { } declaring ? Name(null, declaring) + "."
        : type.Namespace is null or "System" || type.Namespace.StartsWith("System.", StringComparison.Ordinal) ? "" : type.Namespace + ".";
}
