using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>
/// A graph of where the values of a program go. A node is a variable, a field of all objects of its class, or an
/// intermediate value. It covers the code that the program runs itself, and not the functions that it gives to steps.
/// </summary>
internal sealed class ValueFlow(Assembly program)
{
    private readonly Dictionary<object, List<IEnumerable<object>>> _edges = [];
    private readonly Dictionary<Parameter, bool> _isReturned = [];
    private readonly HashSet<int> _included = [];
    private readonly Queue<MethodBase> _unread = [];

    /// <summary>The node of all that shapes steps.</summary>
    internal static object Steps { get; } = new();

    /// <summary>The values that a replay would not repeat.</summary>
    internal HashSet<Hazard> Sources { get; } = [];

    /// <summary>The code of a method. That of an async method or an iterator is in a class of its own.</summary>
    internal static IEnumerable<MethodBase> BodiesOf(MethodBase method) =>
        method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
            .GetMethod(nameof(IAsyncStateMachine.MoveNext), Closures.OwnMembers) is { } body
            ? [method, body] : [method];

    /// <summary>The hazards that reach a step.</summary>
    /// <param name="roots">Methods that the program runs itself. Those that they call are added.</param>
    internal IEnumerable<Hazard> FindHazards(IEnumerable<MethodBase> roots)
    {
        roots.ToList().ForEach(Include);
        while (_unread.TryDequeue(out MethodBase? method))
        {
            foreach (MethodBase body in BodiesOf(method))
            {
                new MethodFlow(this, method.MetadataToken, body).Read();
            }
        }

        return Sources.Where(source => Reaches(source, Steps));
    }

    internal bool IsOwn(MemberInfo member) => member.Module == program.ManifestModule;

    /// <summary>Adds a method that the program runs itself.</summary>
    internal void Include(MethodBase method)
    {
        if (_included.Add(method.MetadataToken))
        {
            _unread.Enqueue(method.Module.ResolveMethod(method.MetadataToken)!);
        }
    }

    /// <summary>Adds edges. They are enumerated only if a hazard gets there, once all methods are read.</summary>
    internal void Add(object from, params IEnumerable<object> to)
    {
        _edges.TryAdd(from, []);
        _edges[from].Add(to);
    }

    /// <summary>Whether the result of a method depends on one of its parameters.</summary>
    internal bool IsReturned(Parameter parameter)
    {
        // A recursive call finds the first answer.
        if (_isReturned.TryAdd(parameter, false))
        {
            _isReturned[parameter] = Reaches(parameter, new Result(parameter.Method));
        }

        return _isReturned[parameter];
    }

    // A value that one caller has passed in does not return to the others, unless a field has kept it.
    private bool Reaches(object from, object goal)
    {
        HashSet<(object, bool)> seen = [];
        Stack<(object Node, bool IsPassed)> open = new([(from, false)]);
        while (open.TryPop(out (object Node, bool IsPassed) one))
        {
            bool isPassed = one.Node is Parameter || (one.IsPassed && one.Node is not Field);
            if (one.Node.Equals(goal))
            {
                return true;
            }

            if (seen.Add((one.Node, isPassed)) && !(isPassed && one.Node is Result))
            {
                foreach (object next in _edges.GetValueOrDefault(one.Node, []).SelectMany(edges => edges))
                {
                    open.Push((next, isPassed));
                }
            }
        }

        return false;
    }

    /// <summary>A parameter of a method. The object of an instance method is the first.</summary>
    internal sealed record Parameter(int Method, int Index)
    {
        /// <summary>Whether the method is called at all.</summary>
        internal static Parameter CallOf(int method) => new(method, -1);
    }

    internal sealed record Result(int Method);

    /// <summary>A delegate, which carries the variables that it has captured.</summary>
    internal sealed record Lambda(MethodBase Method);

    /// <summary>A field of the program's classes by its token, or an item of a tuple by its type and name.</summary>
    internal sealed record Field(object Name);
}
