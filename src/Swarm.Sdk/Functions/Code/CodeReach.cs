using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// The campaign's methods, fields and types that a call can reach: from its functions, and from the types that its
/// values can have. It errs towards too many.
/// </summary>
internal sealed class CodeReach
{
    private readonly CodeGraph _graph;
    private readonly IReadOnlyList<MethodInfo> _functions;
    private readonly List<(CodeNode Node, string Label)> _reached = [];
    private readonly Dictionary<CodeNode, int> _numbers = [];
    private readonly HashSet<Type> _values = [];
    private bool _mayGetAnyType;

    /// <param name="graph">The campaign's code.</param>
    /// <param name="functions">The call's function, and those in its values.</param>
    /// <param name="values">The types of values that no function gets.</param>
    /// <param name="sent">The static fields whose values are sent.</param>
    internal CodeReach(
        CodeGraph graph, IReadOnlyList<MethodInfo> functions, IEnumerable<Type> values, params FieldInfo[] sent)
    {
        (_graph, _functions, Sent) = (graph, functions, sent);
        _reached.Add((new CodeNode(functions.Concat(graph.Initializers), graph.Own), ""));
        Follow(0);
        int from = _reached.Count;
        foreach (Type type in functions.SelectMany(ValuesOf).Concat(values).Concat(sent.Select(one => one.FieldType)))
        {
            AddValue(type);
        }

        Follow(from);

        // A package may call any method of a type that it is given.
        for (int next = UsesPackage ? 0 : _reached.Count; next < _reached.Count; next++)
        {
            from = _reached.Count;
            foreach (MethodInfo method in TypesGivenBy(_reached[next].Node)
                .SelectMany(type => type.GetMethods(Closures.OwnMembers).OrderBy(one => one.MetadataToken))
                .Where(one => one.Name is not ['<', ..]))
            {
                Add(method, _reached[next].Label);
            }

            Follow(from);
        }
    }

    /// <summary>The call's function, and those in its values.</summary>
    internal IReadOnlyList<MethodInfo> Functions => _functions;

    /// <summary>The nearest come first. Each has the name of the member that its author has written it in.</summary>
    internal IReadOnlyList<(CodeNode Node, string Label)> Reached => _reached;

    /// <summary>Whether it may reach any code, as by reflection.</summary>
    internal bool IsOpaque => _reached.Exists(one => one.Node.IsOpaque);

    /// <summary>Whether its code names a package.</summary>
    internal bool UsesPackage => _reached.Exists(one => one.Node.UsesPackage);

    /// <summary>Whether it may read files of the build, or run a package's code, as an override in a value.</summary>
    internal bool DependsOnPackages => UsesPackage || _mayGetAnyType || _reached.Exists(one => one.Node.ReadsBuild);

    /// <summary>The static fields whose values are sent.</summary>
    internal FieldInfo[] Sent { get; }

    /// <summary>The other static fields that it uses. Those that only an initializer sets are left out.</summary>
    internal FieldInfo[] Statics => field ??=
    [
        .. _reached.Where(one => one.Node.Member is not ConstructorInfo { IsStatic: true })
            .SelectMany(one => one.Node.Instructions).Select(one => one.Operand).OfType<FieldInfo>()
            .Where(IsStaticData).Except(Sent),
    ];

    /// <summary>The assignable static fields that it may use without naming them.</summary>
    internal IEnumerable<FieldInfo> HiddenStatics => !IsOpaque ? [] : _graph.Types
        .Where(type => !type.ContainsGenericParameters).SelectMany(type => type.GetFields(Closures.OwnMembers))
        .Where(one => !one.IsInitOnly && IsStaticData(one)).Except(Statics).Except(Sent);

    /// <summary>Whether it assigns a static field, other than by its initializer.</summary>
    internal bool Assigns(FieldInfo field) => _reached
        .Where(one => one.Node.Member is not ConstructorInfo { IsStatic: true })
        .SelectMany(one => one.Node.Instructions)
        .Any(one => one.Code == OpCodes.Stsfld && field.Equals(one.Operand));

    /// <summary>The instructions with a static field in the code that it cannot reach.</summary>
    internal IEnumerable<OpCode> UsesElsewhere(FieldInfo field) =>
        from type in _graph.Types
        where !field.IsPrivate || IsWithin(type, OpenOf(field.DeclaringType!))
        from method in type.GetMembers(Closures.OwnMembers).OfType<MethodBase>()
        let node = _graph.NodeOf(method)
        where !_numbers.ContainsKey(node) && !method.HasSameMetadataDefinitionAs(
            field.DeclaringType!.TypeInitializer ?? (MemberInfo)field)
        from one in node.Instructions
        where one.Operand is FieldInfo used && used.HasSameMetadataDefinitionAs(field)
        select one.Code;

    /// <summary>Whether code that it cannot reach assigns a static field.</summary>
    internal bool IsAssignedElsewhere(FieldInfo field) =>
        !field.IsInitOnly && UsesElsewhere(field).Contains(OpCodes.Stsfld);

    /// <summary>The static fields from which the initial value of one may be computed.</summary>
    internal IEnumerable<FieldInfo> ReadByInitializerOf(FieldInfo field)
    {
        // The list grows while it is read.
        List<CodeNode> methods = field.DeclaringType!.TypeInitializer is { } first ? [_graph.NodeOf(first)] : [];
        for (int i = 0; i < methods.Count; i++)
        {
            methods.AddRange([.. methods[i].Next.OfType<MethodBase>().Select(_graph.NodeOf).Except(methods)]);
        }

        return methods.SelectMany(node => node.Instructions).Where(one => one.Code != OpCodes.Stsfld)
            .Select(one => one.Operand).OfType<FieldInfo>().Where(IsStaticData).Distinct();
    }

    /// <summary>The position of a function among <see cref="Reached"/>; 0 for that of a library.</summary>
    internal int NumberOf(MethodInfo function) =>
        _graph.Own.Contains(function.Module.Assembly) ? _numbers[_graph.NodeOf(function)] : 0;

    /// <summary>Writes all definitions and which refers to which, so that generated names need not be unique.</summary>
    internal void Describe(StringBuilder text)
    {
        foreach ((CodeNode node, _) in _reached)
        {
            text.Append(node.Digest.ToString()).AppendJoin(' ', node.Next.Select(one => _numbers[_graph.NodeOf(one)]));
            text.Append(';');
        }

        // A result that is declared as an object names its anonymous type with the number.
        text.AppendJoin(' ', _reached.Select(one => one.Node.Member).OfType<Type>()
            .Where(type => _values.Contains(typeof(object)) && GeneratedNames.IsAnonymous(type)));
    }

    private static IEnumerable<Type> ValuesOf(MethodInfo function) =>
    [
        .. function.GetParameters().Select(parameter => parameter.ParameterType), function.ReturnType,
        .. function.GetGenericArguments(),
        .. function.IsStatic ? function.DeclaringType!.GenericTypeArguments : [function.DeclaringType!],
    ];

    // The hidden fields of such a type, as of Random, would seem to hold any object.
    private static bool IsNeverSent(Type type) => type is { IsVisible: true, IsAbstract: false, IsGenericType: false }
        && type != typeof(object) && CodeBundle.IsInstalled(type.Assembly)
        && Shape.Of(type).Kind == ShapeKind.Refused;

    private static bool IsWithin(Type? type, Type outer) =>
        type is not null && (type == outer || IsWithin(type.DeclaringType, outer));

    private static Type OpenOf(Type type) => type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type;

    private static IEnumerable<Type> WithBases(Type? type) => type is null ? [] : WithBases(type.BaseType).Append(type);

    private static string LabelOf(MemberInfo member, string referrer) => member switch
    {
        Type type => GeneratedNames.IsWritten(type) ? type.Name.Split('`')[0].Split("__")[^1] : referrer,
        MethodInfo { Name: ['<', ..] } method when method.Name.Split(">g__") is [_, _] => Closures.LabelOf(method),
        MethodInfo { Name: ['<', ..] } when referrer is "" => CallKey.Lambda + member.Name.TrimStart('<').Split('>')[0],
        MethodInfo { Name: not ['<', ..], DeclaringType: { } type } when GeneratedNames.IsWritten(type) =>
            $"{LabelOf(type, "")}.{(member.Name is ['g' or 's', 'e', 't', '_', .. var name] ? name : member.Name)}",
        MethodInfo { Name: ['<', ..] } or { DeclaringType: null } => referrer,
        _ => LabelOf(member.DeclaringType, referrer),
    };

    private bool IsStaticData(FieldInfo field) => field is { IsStatic: true, IsLiteral: false, DeclaringType: { } type }
        && _graph.Own.Contains(type.Assembly) && GeneratedNames.IsWritten(type)
        && !field.IsDefined(typeof(ThreadStaticAttribute));

    private void Add(MemberInfo member, string referrer)
    {
        CodeNode node = _graph.NodeOf(member);
        if (_numbers.TryAdd(node, _reached.Count))
        {
            _reached.Add((node, LabelOf(member, referrer)));
        }
    }

    // Only typeof can give a static class. The class of Main has no objects either.
    private IEnumerable<Type> TypesGivenBy(CodeNode node) =>
        node.Member is Type { IsAbstract: false } or Type { IsSealed: false }
            && node.Member != node.Member.Module.Assembly.EntryPoint?.DeclaringType
            ? [(Type)node.Member]
            : node.Instructions.Where(one => one.Code == OpCodes.Ldtoken).Select(one => one.Operand).OfType<Type>()
                .Where(type => !type.IsGenericParameter && !type.HasElementType && _graph.Own.Contains(type.Assembly));

    private void Follow(int from)
    {
        for (int next = from; next < _reached.Count; next++)
        {
            (CodeNode node, string label) = _reached[next];
            node.Next.ForEach(member => Add(member, label));
        }
    }

    // A value was created elsewhere, so it may have a derived type that no reached code names.
    private void AddValue(Type type)
    {
        if (type.HasElementType || type.IsConstructedGenericType)
        {
            Type[] parts = type.GetElementType() is { } item ? [item] : [.. type.GenericTypeArguments, OpenOf(type)];
            Array.ForEach(parts, AddValue);
            return;
        }

        // The function of a delegate is known, and futures, files and tasks hold nothing but their type arguments.
        if (type.IsGenericParameter || type.IsFunctionPointer || type.Assembly == typeof(Campaign).Assembly
            || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Task)) || IsNeverSent(type)
            || !_values.Add(type))
        {
            return;
        }

        if (_graph.Own.Contains(type.Assembly))
        {
            Add(type, "");
        }
        else
        {
            _mayGetAnyType |= !type.IsSealed || !CodeBundle.IsInstalled(type.Assembly);
        }

        Type[] derived = [.. DerivedFrom(type)];
        Array.ForEach([.. FieldsOf(type).Select(one => one.FieldType), .. derived], AddValue);

        // The collection behind an interface keeps its comparer.
        if (type.IsAbstract && type.IsAssignableTo(typeof(IEnumerable)))
        {
            Array.ForEach([typeof(IEqualityComparer<>), typeof(IComparer<>)], AddValue);
        }

        // It may have type arguments that its declaration does not show, as a List<T> that is declared as an IList.
        // A package's subtype may also have fields of any type.
        int known = type.GetGenericArguments().Length;
        if ((!type.IsSealed && !_graph.Own.Contains(type.Assembly)
                && ((known == 0 && type.IsAbstract) || !CodeBundle.IsInstalled(type.Assembly)))
            || Array.Exists(derived, one => one.GetGenericArguments().Length > known))
        {
            AddValue(typeof(object));
        }
    }

    private IEnumerable<FieldInfo> FieldsOf(Type type) =>
        from level in WithBases(type)
        from one in level.GetFields(Closures.OwnMembers).OrderBy(one => one.MetadataToken)
        where !one.IsStatic
            && (!GeneratedNames.IsScope(level) || _functions.Any(function => ClosureUse.Of(function).Uses(one)))
        select one;

    // An anonymous type has no code of the author's, and a value says all about it.
    private IEnumerable<Type> DerivedFrom(Type type) => type.IsSealed ? [] : _graph.Types.Where(other =>
        !other.IsAbstract && GeneratedNames.IsWritten(other)
        && WithBases(other).Concat(other.GetInterfaces()).Any(one => OpenOf(one) == type));
}
