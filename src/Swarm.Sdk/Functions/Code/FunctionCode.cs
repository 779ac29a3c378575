using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// What the code of one function needs from its program. A step asks when it is added, because the program may change
/// those things afterwards.
/// </summary>
internal sealed class FunctionCode
{
    private static readonly ConcurrentDictionary<MethodInfo, FunctionCode> s_known = [];
    private static readonly ConditionalWeakTable<Assembly, CodeGraph> s_graphs = [];

    private readonly StaticSetting[] _settings = [];

    private FunctionCode(MethodInfo function)
    {
        CodeGraph graph = s_graphs.GetValue(function.Module.Assembly, root => new(OwnFrom(root)));
        lock (graph)
        {
            // The value of a field may have a derived type, whose overrides use further fields.
            CodeReach reach = new(graph, [function], []);
            while (StaticSetting.AllOf(reach).ExceptBy(_settings.Select(one => one.Field), one => one.Field).ToArray()
                is [_, ..] found)
            {
                _settings = [.. _settings, .. found];
                reach = new(graph, [function], _settings.Select(one => one.Field.FieldType));
            }

            Files = new(reach);
        }
    }

    internal FileUse Files { get; }

    /// <summary>The static fields that it only reads, and that a host would not have as the program does now.</summary>
    internal IEnumerable<FieldInfo> FieldsToSend => _settings.Where(one => one.MustBeSent()).Select(one => one.Field);

    internal static FunctionCode Of(MethodInfo function) => s_known.GetOrAdd(function, static one => new(one));

    private static List<Assembly> OwnFrom(Assembly root)
    {
        // The list grows while it is read.
        List<Assembly> own = CodeBundle.IsOwn(root) ? [root] : [];
        for (int i = 0; i < own.Count; i++)
        {
            AssemblyLoadContext context = AssemblyLoadContext.GetLoadContext(own[i])!;
            own.AddRange([.. own[i].GetReferencedAssemblies().Select(name => Values.TypeNames.Load(context, name))
                .OfType<Assembly>().Where(CodeBundle.IsOwn).Except(own)]);
        }

        return own;
    }
}
