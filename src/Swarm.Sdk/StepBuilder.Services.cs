using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Python;

namespace Swarm.Sdk;

// The steps that call services. An overload for a service outranks one for a function with an argument.
public sealed partial class StepBuilder
{
    /// <summary>Calls a C# service: <c>Call(counter, it => it.Add(3))</c>.</summary>
    /// <param name="service">The service.</param>
    /// <param name="call">Runs in its process, and gets its object. It may capture values, futures and files.</param>
    public Future<TResult> Call<TService, TResult>(Service<TService> service, Func<TService, TResult> call) =>
        new(AddCallOf(service.Draft, call));

    /// <inheritdoc cref="Call{TService, TResult}(Service{TService}, Func{TService, TResult})"/>
    public Future<TResult> Call<TService, TResult>(Service<TService> service, Func<TService, Task<TResult>> call) =>
        new(AddCallOf(service.Draft, call));

    /// <inheritdoc cref="Call{TService, TResult}(Service{TService}, Func{TService, TResult})"/>
    public Activity Call<TService>(Service<TService> service, Action<TService> call) => AddCallOf(service.Draft, call);

    /// <inheritdoc cref="Call{TService, TResult}(Service{TService}, Func{TService, TResult})"/>
    public Activity Call<TService>(Service<TService> service, Func<TService, Task> call) =>
        AddCallOf(service.Draft, call);

    /// <summary>Calls a C# service with an argument: <c>Call(counter, (it, n) => it.Add(n), i)</c>.</summary>
    public Future<TResult> Call<TService, T, TResult>(
        Service<TService> service, Func<TService, T, TResult> call, T argument) =>
        new(AddCallOf(service.Draft, call, [argument]));

    /// <inheritdoc cref="Call{TService, T, TResult}(Service{TService}, Func{TService, T, TResult}, T)"/>
    [OverloadResolutionPriority(1)]
    public Future<TResult> Call<TService, T, TResult>(
        Service<TService> service, Func<TService, T, TResult> call, Future<T> argument) =>
        new(AddCallOf(service.Draft, call, [argument]));

    /// <inheritdoc cref="Call{TService, T, TResult}(Service{TService}, Func{TService, T, TResult}, T)"/>
    public Activity Call<TService, T>(Service<TService> service, Action<TService, T> call, T argument) =>
        AddCallOf(service.Draft, call, [argument]);

    /// <summary>Calls a method of a Python service: <c>Call&lt;Spot&gt;(brain, "choose")</c>.</summary>
    /// <typeparam name="TResult">The type as which its result is read.</typeparam>
    /// <param name="service">The service.</param>
    /// <param name="method">The name of a method, or of an attribute to read. It may have dots.</param>
    /// <param name="arguments">Values, futures, files and <see cref="KeywordArguments"/>.</param>
    public Future<TResult> Call<TResult>(Service<PythonObject> service, string method, params object?[]? arguments) =>
        new(AddCallOf(service.Draft, new PythonCall(method, typeof(TResult), arguments) { IsMethod = true }));

    /// <summary>Calls a method of a Python service, and ignores its result.</summary>
    /// <inheritdoc cref="Call{TResult}(Service{PythonObject}, string, object[])" path="/param"/>
    public Activity Call(Service<PythonObject> service, string method, params object?[]? arguments) =>
        AddCallOf(service.Draft, new PythonCall(method, typeof(void), arguments) { IsMethod = true });

    internal Activity AddService<TFunction>(TFunction create)
        where TFunction : Delegate => AddService(
        new CallDraft(_campaign, CallMode.Call, create, typeof(TFunction), keepsResult: true).WithArguments([]));

    internal Activity AddService(PythonCall create) => AddService(CallDraft.OfPython(_campaign, create));

    internal void EndService(ServiceDraft service) =>
        AddTo(service, ServiceRole.End, name => _campaign.Add(new ActivityDraft(name, "noop")));

    private Activity AddService(CallDraft create) =>
        AddTo(null, ServiceRole.Host, name => _campaign.AddCall(name, create))
            .Env(ServiceUse.Variable, ServiceUse.Socket);

    private Activity AddCallOf<TFunction>(ServiceDraft service, TFunction call, object?[]? arguments = null)
        where TFunction : Delegate => AddCallOf(
        service,
        new CallDraft(_campaign, CallMode.Call, call, typeof(TFunction)).WithArguments([service, .. arguments ?? []]));

    private Activity AddCallOf(ServiceDraft service, PythonCall call) =>
        AddCallOf(service, CallDraft.OfPython(_campaign, call));

    private Activity AddCallOf(ServiceDraft service, CallDraft call) =>
        AddTo(service, ServiceRole.Change, name => _campaign.AddCall(name, call));

    private Activity AddTo(ServiceDraft? service, ServiceRole role, Func<string, Activity> create) => Add(name =>
    {
        if (_campaign.Parent is not null
            || (service is not null && _campaign.Find(service.Host.Name)?.Draft != service.Host))
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(name, 60)}' must be a step of its service's campaign, outside any block.");
        }

        ObjectDisposedException.ThrowIf(service?.IsDisposed == true, typeof(Service<>));
        Activity step = create(name);
        (service ?? new ServiceDraft { Host = step.Draft }).Add(step.Draft, role);
        return step;
    });
}
