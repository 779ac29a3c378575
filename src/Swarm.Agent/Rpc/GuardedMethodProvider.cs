using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Swarm.Protocol.Rpc;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Swarm.Agent.Rpc;

/// <summary>
/// Binds the methods of a generated service like the default provider of Grpc.AspNetCore, but with the marshallers of
/// <see cref="GuardedMethod"/>. It is the only provider registered, so no mapped method can miss the guard.
/// </summary>
/// <typeparam name="TService">A class derived from a generated service base class.</typeparam>
internal sealed class GuardedMethodProvider<
    [DynamicallyAccessedMembers(PublicConstructors | PublicMethods | NonPublicMethods)] TService>
    : IServiceMethodProvider<TService>
    where TService : class
{
    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<TService> context)
    {
        BindServiceMethodAttribute generated = typeof(TService).GetCustomAttribute<BindServiceMethodAttribute>()
            ?? throw new InvalidOperationException($"{typeof(TService)} has no generated gRPC base class.");
        MethodInfo bind = generated.BindType.GetMethod(
            generated.BindMethodName, [typeof(ServiceBinderBase), typeof(TService)])!;

        // Without an instance the generated code passes null handlers; the instance is resolved for each call.
        bind.Invoke(null, [new Binder(context), null]);
    }

    private sealed class Binder(ServiceMethodProviderContext<TService> context) : ServiceBinderBase
    {
        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
            context.AddUnaryMethod(
                GuardedMethod.Of(method), [], Handler<UnaryServerMethod<TService, TRequest, TResponse>>(method));

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
            context.AddServerStreamingMethod(
                GuardedMethod.Of(method),
                [],
                Handler<ServerStreamingServerMethod<TService, TRequest, TResponse>>(method));

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
            context.AddClientStreamingMethod(
                GuardedMethod.Of(method),
                [],
                Handler<ClientStreamingServerMethod<TService, TRequest, TResponse>>(method));

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
            context.AddDuplexStreamingMethod(
                GuardedMethod.Of(method),
                [],
                Handler<DuplexStreamingServerMethod<TService, TRequest, TResponse>>(method));

        // An open delegate: its first parameter is the service instance.
        private static TDelegate Handler<TDelegate>(IMethod method)
            where TDelegate : Delegate => typeof(TService).GetMethod(method.Name)!.CreateDelegate<TDelegate>();
    }
}
